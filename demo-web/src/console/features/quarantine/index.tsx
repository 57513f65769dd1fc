import { StopOutlined } from "@ant-design/icons";
import dayjs from "dayjs";
import type { ReactNode } from "react";
import { loadMedicines, medicineName, productCode } from "../../api/queries.js";
import type { User } from "../../auth/user.js";
import { Figure } from "../../components/display.js";
import type { Feature, Todo } from "../../feature.js";
import type { Language } from "../../i18n/language.js";
import { translator, useMessages } from "../../i18n/messages.js";
import { awaitsDecision, countPacks, type HeldItem, loadHeldItems, useHeldItems } from "./api.js";
import { MESSAGES } from "./messages.js";
import { NewQuarantine } from "./new_quarantine.js";
import { QuarantineList } from "./quarantine_list.js";

const holdsStock = (user: User): boolean =>
  user.may("get /v1/stock/quarantine") && user.may("post /v1/packs/quarantine");

function QuarantineFigure(): ReactNode {
  const [t, query] = [useMessages(MESSAGES), useHeldItems()];
  if (!query.isSuccess) return null;
  return (
    <Figure
      label={t("inQuarantine")}
      value={countPacks(query.data)}
      detail={t("awaitingDecision", { count: countPacks(query.data.filter(awaitsDecision)) })}
      to="/quarantine"
    />
  );
}

async function loadTodos(_user: User, language: Language): Promise<Todo[]> {
  const t = translator(MESSAGES, language);
  const items = (await loadHeldItems()).filter(awaitsDecision);
  const [excursions, others] = [
    items.filter(({ next }) => next === "assess-excursion"),
    items.filter(({ next }) => next !== "assess-excursion"),
  ];
  const medicines = await loadMedicines(excursions.map(({ product }) => product));
  const sinceMs = ([oldest]: HeldItem[]): number => dayjs(oldest?.since).valueOf();
  const todos = [...new Set(excursions.map(({ product }) => product))].map((product): Todo => {
    const [own, medicine] = [excursions.filter((item) => item.product === product), medicines.get(product)];
    const task = t("todoExcursion", {
      name: medicine ? medicineName(medicine, language) : productCode(product),
      count: countPacks(own),
    });
    return {
      severity: "warning",
      kind: t("coldChain"),
      task,
      path: "/quarantine?reason=temperature",
      sinceMs: sinceMs(own),
    };
  });
  if (others.length === 0) return todos;
  return [
    ...todos,
    {
      severity: "warning",
      kind: t("inQuarantine"),
      task: t("todoDecide", { count: countPacks(others) }),
      path: "/quarantine",
      sinceMs: sinceMs(others),
    },
  ];
}

export const feature: Feature = {
  pages: [
    { path: "/quarantine", component: QuarantineList, requires: "get /v1/stock/quarantine" },
    { path: "/quarantine/new", component: NewQuarantine, requires: holdsStock },
  ],
  menu: [{ path: "/quarantine", label: MESSAGES.quarantine, icon: <StopOutlined />, order: 75, requires: holdsStock }],
  todos: [
    { name: "quarantine", requires: (user) => holdsStock(user) && user.may("post /v1/packs/release"), load: loadTodos },
  ],
  widgets: [{ slot: "figure", order: 30, requires: holdsStock, component: QuarantineFigure }],
};

import { StopOutlined } from "@ant-design/icons";
import dayjs from "dayjs";
import type { ReactNode } from "react";
import { loadMedicines, medicineName, productCode } from "../../api/queries.js";
import type { User } from "../../auth/user.js";
import { Figure } from "../../components/display.js";
import type { Feature, Todo } from "../../feature.js";
import type { Language } from "../../i18n/language.js";
import { translator, useMessages } from "../../i18n/messages.js";
import { MESSAGES as STOCK } from "../stock/messages.js";
import { awaitsDecision, type HeldItem, isReleasable, loadHeldItems, useHeldItems } from "./api.js";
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
      value={query.data.length}
      detail={t("awaitingDecision", { count: query.data.filter(awaitsDecision).length })}
      to="/quarantine"
    />
  );
}

async function loadTodos(user: User, language: Language): Promise<Todo[]> {
  const t = translator(MESSAGES, language);
  const items = (await loadHeldItems()).filter((item) => isReleasable(item, user));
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
      count: own.length,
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
      kind: t("quarantine"),
      task: t("todoDecide", { count: others.length }),
      path: "/quarantine",
      sinceMs: sinceMs(others),
    },
  ];
}

export const feature: Feature = {
  pages: [
    { path: "/quarantine", component: QuarantineList, requires: "get /v1/stock/quarantine" },
    { path: "/quarantine/new", component: NewQuarantine, requires: "post /v1/stock/holds" },
  ],
  menu: [
    { path: "/quarantine", label: MESSAGES.quarantine, icon: <StopOutlined />, order: 75, requires: holdsStock },
    {
      path: "/quarantine/new",
      label: STOCK.hold,
      icon: <StopOutlined />,
      order: 75,
      requires: (user) => !holdsStock(user),
    },
  ],
  todos: [{ name: "quarantine", requires: "post /v1/stock/holds/{id}/release", load: loadTodos }],
  widgets: [{ slot: "figure", order: 30, requires: holdsStock, component: QuarantineFigure }],
};

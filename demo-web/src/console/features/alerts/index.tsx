import { BellOutlined } from "@ant-design/icons";
import { loadMedicines, medicineName } from "../../api/queries.js";
import type { User } from "../../auth/user.js";
import type { Feature, Todo } from "../../feature.js";
import type { Language } from "../../i18n/language.js";
import { translate, translator } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { AlertList } from "./alert_list.js";
import { AlertPage } from "./alert_page.js";
import { type Alert, findAlertPath, loadAlerts } from "./api.js";
import { kindOf } from "./kinds.js";
import { MESSAGES, SOURCES } from "./messages.js";

/** Administrators cannot close alerts, but must learn of a fork. */
const watchesAlerts = (user: User): boolean => user.may("post /v1/alerts/{id}") || user.roles.includes("admin");

async function loadTodos(user: User, language: Language): Promise<Todo[]> {
  const t = translator(MESSAGES, language);
  const { alerts, next } = await loadAlerts({
    open: "true",
    most: String(MAX_ALERTS),
    ...(!user.may("post /v1/alerts/{id}") && { cause: "fork" }),
  });
  const medicines = await loadMedicines(alerts.flatMap(({ subjects: [first] }) => first?.product ?? []));
  // Alerts of one kind about one medicine are one task, so that they do not crowd out the others.
  const groups = new Map<string, Alert[]>();
  for (const alert of alerts) {
    const [title, medicine] = [
      translate(kindOf(alert).title, language),
      medicines.get(alert.subjects[0]?.product ?? ""),
    ];
    const task = medicine ? t("todo", { title, name: medicineName(medicine, language) }) : title;
    groups.set(task, [alert, ...(groups.get(task) ?? [])]);
  }
  const todos = [...groups].flatMap(([task, [oldest, ...others]]): Todo[] => {
    if (!oldest) return [];
    const todo = {
      severity: "error" as const,
      kind: translate(SOURCES[oldest.cause] ?? MESSAGES.alert, language),
      sinceMs: oldest.time_ms,
    };
    if (others.length === 0) return [{ ...todo, task, path: paths.alert(oldest.id) }];
    return [
      {
        ...todo,
        count: others.length + 1,
        task: t("todoGroup", { task, count: others.length + 1 }),
        path: `/alerts?source=${oldest.cause}`,
      },
    ];
  });
  return next ? [...todos, { severity: "error", kind: t("alert"), task: t("todoMore"), path: "/alerts" }] : todos;
}

const MAX_ALERTS = 100;

export const feature: Feature = {
  pages: [
    { path: "/alerts", component: AlertList, requires: "get /v1/alerts" },
    { path: "/alerts/:id", component: AlertPage, requires: "get /v1/alerts/{id}" },
  ],
  menu: [{ path: "/alerts", label: MESSAGES.alerts, icon: <BellOutlined />, order: 80, requires: watchesAlerts }],
  todos: [{ name: "alerts", requires: watchesAlerts, menuPath: "/alerts", load: loadTodos }],
  resolveSearch: findAlertPath,
};

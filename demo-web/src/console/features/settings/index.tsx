import { SettingOutlined } from "@ant-design/icons";
import { queryClient } from "../../api/queries.js";
import type { Feature, Todo, TodoSource } from "../../feature.js";
import { translator } from "../../i18n/messages.js";
import { AddAccountButton } from "./accounts.js";
import { AccessFigures, HealthFigures } from "./figures.js";
import { MESSAGES } from "./messages.js";
import { findProblems } from "./problems.js";
import { ACCOUNTS, HEALTH } from "./queries.js";
import { CurrentSecret, SecretProvider } from "./secret.js";
import { allowedTabs, SettingsPage, tabPath } from "./settings_page.js";

const healthTodos: TodoSource = {
  name: "node-health",
  requires: "get /v1/node",
  menuPath: "/settings",
  load: async (_, language) => {
    const [t, health, path] = [translator(MESSAGES, language), await queryClient.fetchQuery(HEALTH), tabPath("health")];
    const todos = findProblems(health, t).map(({ severity, kind, title }): Todo => ({
      severity,
      kind,
      task: title,
      path,
    }));
    const needsFirstBackup = health.backup_ms === null && !todos.some(({ kind }) => kind === t("backup"));
    return needsFirstBackup ? [...todos, { severity: "info", kind: t("backup"), task: t("firstBackup"), path }] : todos;
  },
};

const staffTodos: TodoSource = {
  name: "staff-accounts",
  requires: "get /v1/accounts",
  load: async (user, language) => {
    const t = translator(MESSAGES, language);
    const hasStaff = (await queryClient.fetchQuery(ACCOUNTS)).some(({ name }) => name !== user.subject);
    return hasStaff ? [] : [{ severity: "info", kind: t("staff"), task: t("addStaff"), path: tabPath("staff") }];
  },
};

export const feature: Feature = {
  pages: [{ path: "/settings", component: SettingsPage, requires: (user) => allowedTabs(user).length > 0 }],
  menu: [{ path: "/settings", label: MESSAGES.settings, icon: <SettingOutlined />, order: 110 }],
  todos: [healthTodos, staffTodos],
  widgets: [
    { slot: "action", order: 110, requires: "post /v1/accounts", component: AddAccountButton },
    { slot: "figure", order: 110, requires: "get /v1/accounts", component: AccessFigures },
    { slot: "figure", order: 111, requires: "get /v1/node", component: HealthFigures },
  ],
  Provider: SecretProvider,
  Notice: CurrentSecret,
};

import { Tabs } from "antd";
import type { ComponentType, ReactNode } from "react";
import { useSearchParams } from "react-router";
import type { Operation } from "../../api/operations.js";
import { type User, useUser } from "../../auth/user.js";
import { Page } from "../../components/page.js";
import { useMessages } from "../../i18n/messages.js";
import { Mappings } from "../prescriptions/mappings.js";
import { Accounts, AddAccountButton } from "./accounts.js";
import { AddKeyButton, ApiKeys } from "./api_keys.js";
import { Health } from "./health.js";
import { MESSAGES } from "./messages.js";
import { PharmacySettings } from "./pharmacy.js";
import { AddWardButton, Wards } from "./wards.js";

interface Tab {
  key: "staff" | "keys" | "wards" | "pharmacy" | "codes" | "health";
  requires: Operation;
  Content: ComponentType;
  Action?: ComponentType;
}

const TABS: Tab[] = [
  { key: "staff", requires: "get /v1/accounts", Content: Accounts, Action: AddAccountButton },
  { key: "keys", requires: "get /v1/api-keys", Content: ApiKeys, Action: AddKeyButton },
  { key: "wards", requires: "post /v1/wards", Content: Wards, Action: AddWardButton },
  { key: "pharmacy", requires: "post /v1/settings", Content: PharmacySettings },
  { key: "codes", requires: "post /v1/prescription-codes", Content: Mappings },
  { key: "health", requires: "get /v1/node", Content: Health },
];

/** Returns the tabs that the user may open. */
export const allowedTabs = (user: User): Tab[] => TABS.filter(({ requires }) => user.may(requires));

/** Returns the address of a tab. */
export const tabPath = (key: Tab["key"]): string => `/settings?tab=${key}`;

/** The organisation's settings. */
export function SettingsPage(): ReactNode {
  const t = useMessages(MESSAGES);
  const tabs = allowedTabs(useUser());
  const [search, setSearch] = useSearchParams();
  const active = tabs.find(({ key }) => key === search.get("tab")) ?? tabs[0];
  return (
    <Page title={t("settings")} actions={active?.Action && <active.Action />}>
      <Tabs
        activeKey={active?.key ?? ""}
        destroyOnHidden
        onChange={(tab) => setSearch({ tab }, { replace: true })}
        items={tabs.map(({ key, Content }) => ({ key, label: t(key), children: <Content /> }))}
      />
    </Page>
  );
}

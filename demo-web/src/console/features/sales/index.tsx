import { AccountBookOutlined } from "@ant-design/icons";
import { Tabs } from "antd";
import type { ReactNode } from "react";
import { useSearchParams } from "react-router";
import { useUser } from "../../auth/user.js";
import { Page } from "../../components/page.js";
import type { Feature } from "../../feature.js";
import { useMessages } from "../../i18n/messages.js";
import { Comparison } from "./comparison.js";
import { Dispensings } from "./dispensings.js";
import { MESSAGES } from "./messages.js";
import { MonthEnd } from "./month_end.js";
import { Prices } from "./prices.js";

const TABS = [
  ["monthEnd", MonthEnd, "get /v1/stock/value"],
  ["prices", Prices, "get /v1/stock/prices"],
  ["dispensings", Dispensings, "get /v1/sales"],
  ["comparison", Comparison, "post /v1/sales/compare"],
] as const;

function SalesPage(): ReactNode {
  const t = useMessages(MESSAGES);
  const user = useUser();
  const [params, setParams] = useSearchParams();
  const tabs = TABS.filter(([, , operation]) => user.may(operation));
  return (
    <Page title={t("sales")}>
      <Tabs
        activeKey={(tabs.find(([key]) => key === params.get("tab")) ?? TABS[0])[0]}
        onChange={(tab) => setParams({ ...Object.fromEntries(params), tab }, { replace: true })}
        destroyOnHidden
        items={tabs.map(([key, Content]) => ({ key, label: t(key), children: <Content /> }))}
      />
    </Page>
  );
}

export const feature: Feature = {
  pages: [
    {
      path: "/sales",
      component: SalesPage,
      requires: (user) => user.may("get /v1/stock/value") && user.member_roles.some((role) => role !== "regulator"),
    },
  ],
  menu: [
    {
      path: "/sales",
      label: MESSAGES.sales,
      icon: <AccountBookOutlined />,
      order: 35,
      requires: (user) => user.roles.includes("pharmacist") || user.roles.includes("auditor"),
    },
  ],
};

import { InboxOutlined } from "@ant-design/icons";
import type { Feature } from "../../feature.js";
import { loadCountedTodos } from "../orders/counted_goods.js";
import { IncomingFigure, loadIncomingTodos } from "./incoming.js";
import { MESSAGES } from "./messages.js";
import { Receipts } from "./receipts.js";
import { DeliveryNotice, ReceivePage } from "./receive_page.js";

const requires = "post /v1/goods-in";

export const feature: Feature = {
  pages: [
    { path: "/receive", component: ReceivePage, requires },
    { path: "/receive/history", component: Receipts, requires: "get /v1/goods-in" },
  ],
  menu: [
    { path: "/receive", label: MESSAGES.receiving, icon: <InboxOutlined />, order: 20 },
    {
      path: "/receive/history",
      label: MESSAGES.receipts,
      icon: <InboxOutlined />,
      order: 20,
      requires: (user) =>
        !user.may(requires) &&
        user.member_roles.some((role) => ["hospital", "pharmacy", "wholesaler"].includes(role)) &&
        user.roles.some((role) => role === "qa" || role === "auditor"),
    },
  ],
  todos: [
    { name: "deliveries", requires, load: loadIncomingTodos },
    { name: "counted-deliveries", requires, load: loadCountedTodos },
  ],
  widgets: [{ slot: "figure", order: 45, requires, component: IncomingFigure }],
  Notice: DeliveryNotice,
};

import { ShoppingCartOutlined } from "@ant-design/icons";
import type { User } from "../../auth/user.js";
import type { Feature } from "../../feature.js";
import { loadOrderTodos, SalesFigures } from "./dashboard.js";
import { MESSAGES } from "./messages.js";
import { NewOrder } from "./new_order.js";
import { OrderList } from "./order_list.js";
import { OrderPage } from "./order_page.js";
import "./orders.css";

/** Returns true for the staff of manufacturers and wholesalers. */
export const isSupplier = ({ member_roles: roles }: User): boolean =>
  roles.includes("wholesaler") || roles.includes("manufacturer");

export const feature: Feature = {
  pages: [
    { path: "/orders", component: OrderList, requires: "get /v1/purchase-orders" },
    { path: "/orders/new", component: NewOrder, requires: "post /v1/purchase-orders" },
    { path: "/orders/:id", component: OrderPage, requires: "get /v1/purchase-orders/{order}" },
  ],
  menu: [
    {
      path: "/orders",
      label: MESSAGES.orders,
      icon: <ShoppingCartOutlined />,
      order: 40,
      requires: ({ member_roles: roles }) => roles.some((role) => role !== "regulator"),
    },
  ],
  todos: [{ name: "orders", requires: "post /v1/orders", load: loadOrderTodos }],
  widgets: [
    {
      slot: "figure",
      order: 40,
      requires: (user) => isSupplier(user) && user.may("post /v1/orders"),
      component: SalesFigures,
    },
  ],
};

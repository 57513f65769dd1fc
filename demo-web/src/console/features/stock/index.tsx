import "./stock.css";
import { DatabaseOutlined, SwapOutlined } from "@ant-design/icons";
import type { User } from "../../auth/user.js";
import type { Feature } from "../../feature.js";
import { EmptyStockBanner, loadStockTodos, MonthlyCard, StockFigures } from "./dashboard.js";
import { MESSAGES } from "./messages.js";
import { MovePage } from "./movements/move.js";
import { ReturnPage } from "./movements/return.js";
import { WriteOffPage } from "./movements/write_off.js";
import { StockPage } from "./stock_page.js";
import { loadTaskTodos } from "./tasks.js";
import { TransfersPage } from "./transfers.js";

/** A regulator's staff may call the stock's operations, but a regulator holds no goods. */
const seesStock = (user: User): boolean =>
  user.may("get /v1/stock") && user.member_roles.some((role) => role !== "regulator");

export const feature: Feature = {
  pages: [
    { path: "/stock", component: StockPage, requires: seesStock },
    { path: "/stock/card", component: StockPage, requires: seesStock },
    { path: "/stock/move", component: MovePage, requires: "post /v1/packs/ward-issue" },
    { path: "/stock/transfers", component: TransfersPage, requires: "get /v1/stock/transfers" },
    { path: "/stock/write-off", component: WriteOffPage, requires: "post /v1/stock/write-off" },
    { path: "/stock/return", component: ReturnPage, requires: "post /v1/stock/return" },
  ],
  menu: [
    { path: "/stock", label: MESSAGES.stock, icon: <DatabaseOutlined />, order: 30 },
    {
      path: "/stock/move",
      label: MESSAGES.move,
      icon: <SwapOutlined />,
      order: 30,
      requires: (user) => !seesStock(user),
    },
  ],
  todos: [
    {
      name: "stock-tasks",
      requires: "post /v1/medicines/link",
      menuPath: "/stock",
      load: (_user, language) => loadTaskTodos(language),
    },
    {
      name: "stock",
      requires: (user) => user.may("post /v1/stock/return") || user.may("post /v1/stock/write-off"),
      menuPath: "/stock",
      load: (_user, language) => loadStockTodos(language),
    },
  ],
  widgets: [
    {
      slot: "banner",
      order: 90,
      requires: (user) => user.may("post /v1/import") && user.may("post /v1/dispensings"),
      component: EmptyStockBanner,
    },
    { slot: "figure", order: 10, requires: seesStock, component: StockFigures },
    { slot: "card", order: 10, requires: seesStock, component: MonthlyCard },
  ],
};

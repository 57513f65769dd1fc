import { CarryOutOutlined } from "@ant-design/icons";
import type { User } from "../../auth/user.js";
import type { Feature, Todo } from "../../feature.js";
import type { Language } from "../../i18n/language.js";
import { translator } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";
import { loadStocktakes, locationOf, StocktakeList } from "./stocktake_list.js";
import { StocktakePage } from "./stocktake_page.js";

export const feature: Feature = {
  pages: [
    { path: "/stocktakes", component: StocktakeList, requires: "get /v1/stocktakes" },
    { path: "/stocktakes/:number", component: StocktakePage, requires: "get /v1/stocktakes/{number}" },
  ],
  menu: [
    {
      path: "/stocktakes",
      label: MESSAGES.stocktakes,
      icon: <CarryOutOutlined />,
      order: 35,
      requires: (user) => user.may("post /v1/stocktakes") || user.roles.includes("auditor"),
    },
  ],
  todos: [{ name: "stocktakes", requires: "post /v1/stocktakes", load: loadTodos }],
};

async function loadTodos(user: User, language: Language): Promise<Todo[]> {
  const t = translator(MESSAGES, language);
  return (await loadStocktakes())
    .filter(({ status }) => status === "open")
    .map((stocktake) => {
      const isForApproval = user.may("post /v1/stocktakes/{number}/approve") && stocktake.counted_by.length > 0;
      const task = t(isForApproval ? "todoApprove" : "todoCount", { location: locationOf(stocktake, language) });
      return {
        severity: "info",
        kind: t("stocktake"),
        task,
        path: `/stocktakes/${stocktake.number}`,
        sinceMs: stocktake.started.time_ms,
      };
    });
}

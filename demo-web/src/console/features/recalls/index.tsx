import { WarningOutlined } from "@ant-design/icons";
import type { User } from "../../auth/user.js";
import type { Feature } from "../../feature.js";
import { READ_PATIENTS } from "../patients/api.js";
import { DECIDE_REPORTS, READ_PROGRESS } from "./api.js";
import { CollectRecalled, ReturnRecalled } from "./collect.js";
import { RecallBanner, RecallProgressCard } from "./dashboard.js";
import { LetterPage } from "./letters/letter_page.js";
import { loadListedTodos } from "./listed.js";
import { MESSAGES } from "./messages.js";
import { NewRecall } from "./new_recall.js";
import { RecallList } from "./recall_list.js";
import { RecallPage } from "./recall_page.js";
import { loadReportTodos } from "./reports.js";
import { loadRecallTodos } from "./todos.js";
import { MovementWarnings } from "./movement_warnings.js";

const handlesRecalls = (user: User): boolean => user.may("post /v1/packs/quarantine") || user.may("post /v1/recalls");

export const feature: Feature = {
  pages: [
    { path: "/recalls", component: RecallList, requires: "get /v1/recalls" },
    { path: "/recalls/new", component: NewRecall, requires: "post /v1/recalls" },
    { path: "/recalls/letters/:id", component: LetterPage, requires: "get /v1/recalls/letters/{id}" },
    { path: "/recalls/quarantine", component: CollectRecalled, requires: "post /v1/stock/holds" },
    { path: "/recalls/return", component: ReturnRecalled, requires: "post /v1/packs/return" },
    { path: "/recalls/:product/:lot?", component: RecallPage, requires: "get /v1/recalls" },
  ],
  menu: [
    {
      path: "/recalls",
      label: MESSAGES.recalls,
      icon: <WarningOutlined />,
      order: 70,
      requires: (user) => handlesRecalls(user) || user.may(READ_PATIENTS),
    },
  ],
  todos: [
    { name: "recalls", requires: handlesRecalls, menuPath: "/recalls", load: loadRecallTodos },
    {
      name: "recall-reports",
      requires: DECIDE_REPORTS,
      menuPath: "/recalls",
      load: async (_user, language) =>
        (await Promise.all([loadReportTodos(language), loadListedTodos(language)])).flat(),
    },
  ],
  Notice: MovementWarnings,
  widgets: [
    { slot: "banner", order: 10, requires: READ_PROGRESS, component: RecallBanner },
    { slot: "card", order: 70, requires: READ_PROGRESS, component: RecallProgressCard },
  ],
};

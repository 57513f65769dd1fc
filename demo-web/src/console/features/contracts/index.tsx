import { SolutionOutlined } from "@ant-design/icons";
import type { Feature } from "../../feature.js";
import { ContractFormPage } from "./contract_form.js";
import { ContractList } from "./contract_list.js";
import { ContractPage } from "./contract_page.js";
import "./contracts.css";
import { MESSAGES } from "./messages.js";
import { loadProposalTodos } from "./proposals.js";
import { QuarantineNotice } from "./quarantine_notice.js";

export const feature: Feature = {
  pages: [
    { path: "/contracts", component: ContractList, requires: "get /v1/contracts" },
    { path: "/contracts/new/:hash", component: ContractFormPage, requires: "post /v1/contract-trials" },
    { path: "/contracts/:id", component: ContractPage, requires: "get /v1/contracts/{contract}" },
  ],
  menu: [{ path: "/contracts", label: MESSAGES.contracts, icon: <SolutionOutlined />, order: 82 }],
  todos: [
    {
      name: "contract-proposals",
      requires: "post /v1/contract-proposals/{number}/accept",
      menuPath: "/contracts",
      load: loadProposalTodos,
    },
  ],
  Notice: QuarantineNotice,
};

import "./explorer.css";
import { BlockOutlined } from "@ant-design/icons";
import type { Feature } from "../../feature.js";
import { BlockPage } from "./block_page.js";
import { LedgerPage } from "./ledger_page.js";
import { MESSAGES } from "./messages.js";

export const feature: Feature = {
  pages: [
    { path: "/ledger", component: LedgerPage, isPublic: true },
    { path: "/ledger/blocks/:height", component: BlockPage, isPublic: true },
  ],
  menu: [
    { path: "/ledger", label: MESSAGES.ledger, icon: <BlockOutlined />, order: 100, requires: "get /v1/events/stream" },
  ],
};

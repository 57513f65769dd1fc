import "./audit.css";
import { AuditOutlined } from "@ant-design/icons";
import type { Feature } from "../../feature.js";
import { AuditPage } from "./audit_page.js";
import { RecentActivity } from "./entries.js";
import { MESSAGES } from "./messages.js";

export const feature: Feature = {
  pages: [{ path: "/audit", component: AuditPage, requires: "get /v1/audit/entries" }],
  menu: [{ path: "/audit", label: MESSAGES.audit, icon: <AuditOutlined />, order: 90 }],
  widgets: [{ slot: "card", order: 90, requires: "get /v1/audit/entries", component: RecentActivity }],
};

import { HomeOutlined } from "@ant-design/icons";
import type { Feature } from "../../feature.js";
import { Dashboard } from "./dashboard.js";
import { MESSAGES } from "./messages.js";

export const feature: Feature = {
  pages: [{ path: "/", component: Dashboard }],
  menu: [{ path: "/", label: MESSAGES.dashboard, icon: <HomeOutlined />, order: 0 }],
};

import type { Feature } from "../../feature.js";
import { SetupPage } from "./setup_page.js";

export const feature: Feature = {
  pages: [{ path: "/setup", component: SetupPage, isPublic: true }],
};

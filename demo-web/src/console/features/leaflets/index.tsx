import "./leaflets.css";
import type { Feature } from "../../feature.js";
import { PublishPage } from "./publish_page.js";

export const feature: Feature = {
  pages: [{ path: "/medicines/:product/leaflets/new", component: PublishPage, requires: "post /v1/leaflets" }],
};

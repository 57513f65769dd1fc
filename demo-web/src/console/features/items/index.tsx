import "./items.css";
import type { Feature } from "../../feature.js";
import { BatchPage } from "./batch_page.js";
import { ItemPage } from "./item_page.js";
import { MedicinePage } from "./medicine_page.js";

export const feature: Feature = {
  pages: [
    { path: "/scan/:code", component: ItemPage, requires: "get /v1/items" },
    { path: "/medicines/:product", component: MedicinePage, requires: "get /v1/medicines/details" },
    { path: "/medicines/:product/batches/:lot", component: BatchPage, requires: "get /v1/lots/details" },
  ],
};

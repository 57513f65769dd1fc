import type { Feature } from "../../feature.js";
import { ImportPage } from "./import_page.js";

export const feature: Feature = { pages: [{ path: "/import", component: ImportPage, requires: "post /v1/import" }] };

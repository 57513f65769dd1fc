import type { Feature } from "../../feature.js";
import { SearchPage } from "./search_page.js";

export const feature: Feature = { pages: [{ path: "/search", component: SearchPage, requires: "post /v1/search" }] };

import { BookOutlined } from "@ant-design/icons";
import type { Feature } from "../../feature.js";
import { Catalogues } from "./catalogues.js";
import { MedicineList } from "./medicine_list.js";
import { MESSAGES } from "./messages.js";

export const feature: Feature = {
  pages: [
    { path: "/medicines", component: MedicineList, requires: "get /v1/medicines" },
    { path: "/catalogues", component: Catalogues, requires: "get /v1/catalogues" },
  ],
  menu: [{ path: "/medicines", label: MESSAGES.medicines, icon: <BookOutlined />, order: 60 }],
};

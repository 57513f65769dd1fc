import { TruckOutlined } from "@ant-design/icons";
import type { Feature } from "../../feature.js";
import { isSupplier } from "../orders/index.js";
import { MESSAGES } from "./messages.js";
import { ShipPage } from "./ship_page.js";
import { Shipments } from "./shipments.js";

export const feature: Feature = {
  pages: [
    { path: "/ship", component: ShipPage, requires: "post /v1/packs/ship" },
    { path: "/ship/history", component: Shipments, requires: "post /v1/packs/ship" },
  ],
  menu: [
    {
      path: "/ship",
      label: MESSAGES.shipping,
      icon: <TruckOutlined />,
      order: 45,
      requires: isSupplier,
      isManufacturing: true,
    },
  ],
};

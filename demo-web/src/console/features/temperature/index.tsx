import { LineChartOutlined } from "@ant-design/icons";
import type { Feature } from "../../feature.js";
import { MESSAGES } from "./messages.js";
import { TemperaturePage } from "./temperature_page.js";

export const feature: Feature = {
  pages: [{ path: "/temperature", component: TemperaturePage, requires: "get /v1/readings" }],
  menu: [
    {
      path: "/temperature",
      label: MESSAGES.temperature,
      icon: <LineChartOutlined />,
      order: 78,
      requires: "post /v1/readings/import",
    },
  ],
};

import { BuildOutlined, GroupOutlined } from "@ant-design/icons";
import type { ReactNode } from "react";
import type { User } from "../../auth/user.js";
import { LinkButton } from "../../components/display.js";
import type { Feature } from "../../feature.js";
import { useMessages } from "../../i18n/messages.js";
import { dispenses } from "../../layout/manufacturing.js";
import { ProductionFigures } from "./figures.js";
import { MESSAGES } from "./messages.js";
import { Packing } from "./packing.js";
import { Production } from "./production.js";

const isProducer = (user: User): boolean => user.member_roles.includes("manufacturer") && user.may("post /v1/serials");
const isFactory = (user: User): boolean => isProducer(user) && !dispenses(user);

function ProductionButton(): ReactNode {
  return <LinkButton to="/production">{useMessages(MESSAGES)("production")}</LinkButton>;
}

export const feature: Feature = {
  pages: [
    { path: "/production", component: Production, requires: "post /v1/serials" },
    { path: "/packing", component: Packing, requires: "post /v1/units/pack" },
  ],
  menu: [
    {
      path: "/production",
      label: MESSAGES.production,
      icon: <BuildOutlined />,
      order: 15,
      requires: isProducer,
      isManufacturing: true,
    },
    {
      path: "/packing",
      label: MESSAGES.packing,
      icon: <GroupOutlined />,
      order: 44,
      requires: ({ member_roles: roles }) => roles.includes("manufacturer") || roles.includes("wholesaler"),
      isManufacturing: true,
    },
  ],
  widgets: [
    { slot: "action", order: 15, requires: isFactory, component: ProductionButton },
    { slot: "figure", order: 5, requires: isFactory, component: ProductionFigures },
  ],
};

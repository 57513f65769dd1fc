import { ApartmentOutlined } from "@ant-design/icons";
import type { ReactNode } from "react";
import { useMembers } from "../../api/queries.js";
import type { User } from "../../auth/user.js";
import { Figure } from "../../components/display.js";
import type { Feature } from "../../feature.js";
import { useMessages } from "../../i18n/messages.js";
import { Approvals } from "./approvals.js";
import { MemberList } from "./member_list.js";
import { MemberPage } from "./member_page.js";
import { MESSAGES } from "./messages.js";

const governs = (user: User): boolean => user.may("post /v1/members");

function MemberFigure(): ReactNode {
  const t = useMessages(MESSAGES);
  const { data } = useMembers();
  const count = (wanted: string): number => data?.filter(({ state }) => state === wanted).length ?? 0;
  return (
    data && (
      <Figure
        label={t("members")}
        value={count("admitted")}
        detail={t("suspendedCount", { count: count("suspended") })}
        to="/members"
      />
    )
  );
}

export const feature: Feature = {
  pages: [
    { path: "/members", component: MemberList, requires: "get /v1/members" },
    { path: "/members/:member", component: MemberPage, requires: "get /v1/members" },
    { path: "/approvals", component: Approvals, requires: "post /v1/approvals" },
  ],
  menu: [{ path: "/members", label: MESSAGES.members, icon: <ApartmentOutlined />, order: 85, requires: governs }],
  widgets: [{ slot: "figure", order: 85, requires: governs, component: MemberFigure }],
};

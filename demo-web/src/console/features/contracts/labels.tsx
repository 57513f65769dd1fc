import type { ReactNode } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { useMemberNames } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { StatusTag } from "../../components/display.js";
import { useLanguage } from "../../i18n/language.js";
import { translate, useMessages } from "../../i18n/messages.js";
import { kindLabel } from "../explorer/kinds.js";
import type { Contract, Manifest } from "./api.js";
import { MESSAGES } from "./messages.js";

/** A contract's status for the user's member, or else the other members for which it is in force. */
export function ContractStatus({ contract: { status, code, followers } }: { contract: Contract }): ReactNode {
  const [t, user, memberName] = [useMessages(MESSAGES), useUser(), useMemberNames()];
  const others = followers.filter((member) => member !== user.member);
  const shown = code.is_frozen ? "frozen" : status === "off" && others.length > 0 ? "others" : status;
  return (
    <>
      <StatusTag tone={TONES[shown]}>{t(`status.${shown}`)}</StatusTag>
      {shown === "others" && <div className="secondary">{others.map(memberName).join(" · ")}</div>}
    </>
  );
}

/** Returns a function that lists the events and the timer that run a contract. */
export function useTriggerNames(): (manifest: Manifest) => string {
  const [t, language] = [useMessages(MESSAGES), useLanguage()];
  return ({ node, ledger }) => {
    const events = (node ?? ledger)?.triggers.map((kind) => translate(kindLabel(kind), language)) ?? [];
    const timer = node?.timer_minutes ? [t("everyMinutes", { count: node.timer_minutes })] : [];
    return printable([...events, ...timer].join(" · ")) || t("onlyCalls");
  };
}

const TONES = { "in-force": "success", others: "info", off: "neutral", frozen: "error" } as const;

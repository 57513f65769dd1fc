import { type Catalogue, explain, sentence } from "@medproof/verify/explain";
import type { UseQueryResult } from "@tanstack/react-query";
import { Alert } from "antd";
import { type ReactNode, useEffect, useRef } from "react";
import { hospitalSentences, hospitalWarnings, leadReason } from "../../../shared/answer/hospital_warnings.js";
import { useCatalogue } from "../../api/catalogue.js";
import { useUser } from "../../auth/user.js";
import { LinkButton } from "../../components/display.js";
import { describeError } from "../../components/error_alert.js";
import { quantityText } from "../../components/quantity.js";
import { formatDate } from "../../i18n/format.js";
import { type Language, useLanguage } from "../../i18n/language.js";
import { translate, translator, useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { playSound } from "../../scanner/sounds.js";
import { HARMLESS_REASONS } from "../dispense/decide.js";
import { adviceFor } from "../dispense/wording.js";
import { eventName } from "./labels.js";
import type { Found } from "./lookup.js";
import { MESSAGES } from "./messages.js";
import { isSameHistory, type Proof } from "./proof.js";

interface Finding {
  type: "success" | "info" | "warning" | "error";
  title: string;
  detail: string;
}

/** States whether the item is safe to use. After a scan it also plays the matching sound, once. */
export function VerdictAlert({
  found,
  proof,
  isScanned,
}: {
  found: Found;
  proof: UseQueryResult<Proof>;
  isScanned: boolean;
}): ReactNode {
  const [t, language, catalogue, user] = [useMessages(MESSAGES), useLanguage(), useCatalogue(), useUser()];
  const proved = proof.isSuccess && catalogue ? fromProof(found, proof.data, catalogue, language) : undefined;
  const reasons = proof.isSuccess ? proof.data.verdict.reasons : [];
  const warnings = catalogue ? hospitalWarnings(reasons).map((code) => sentence(catalogue, code).title) : [];
  const finding =
    withWarnings(fromNode(found, user.member, language), warnings) ??
    (proved?.type === "error" ? proved : undefined) ??
    withWarnings(catalogue && fromBooks(found, catalogue, language), warnings) ??
    proved ??
    (found.refusal && !proof.isFetching
      ? { type: "error" as const, ...describeError(found.refusal, language) }
      : undefined);
  const [isSettled, hasSounded] = [!proof.isFetching && catalogue !== undefined, useRef(!isScanned)];
  const isProved = proof.data?.timeline && found.item && isSameHistory(proof.data.timeline, found.item.history);
  const type = finding?.type ?? (isProved ? "success" : "warning");
  useEffect(() => {
    if (!isSettled || hasSounded.current) return;
    hasSounded.current = true;
    playSound(type === "success" ? "success" : type === "error" ? "refusal" : "warning");
  }, [isSettled, type, hasSounded]);
  if (!finding) return null;
  const batch = found.item?.batch;
  const recall = batch && batch.state !== "active" && (
    <LinkButton size="small" to={paths.recall(batch.product, batch.lot)}>
      {t("openRecall")}
    </LinkButton>
  );
  return (
    <Alert
      className="item-verdict"
      type={finding.type}
      showIcon
      title={finding.title}
      description={finding.detail}
      action={recall}
    />
  );
}

/** Adds the titles of the hospitals' warnings, which the node's own findings must not hide. */
function withWarnings(finding: Finding | undefined, warnings: string[]): Finding | undefined {
  if (!finding || warnings.length === 0) return finding;
  return {
    type: finding.type === "error" ? "error" : "warning",
    title: finding.title,
    detail: [...warnings, finding.detail].join(" · "),
  };
}

/** Returns the findings that a proof cannot show. */
function fromNode({ item, hasNotice }: Found, member: number, language: Language): Finding | undefined {
  const t = translator(MESSAGES, language);
  if (hasNotice) return { type: "error", title: t("noticed"), detail: t("noticedDetail") };
  if (!item) return undefined;
  if (item.mismatch) return { type: "error", title: t("mismatch"), detail: t("mismatchDetail") };
  if (item.waiting)
    return {
      type: "warning",
      title: t("waiting", { action: translate(eventName(item.waiting), language) }),
      detail: t("waitingDetail"),
    };
  const dispensing = item.history.findLast(({ kind }) => kind === "dispense");
  const isOwn = item.state === "dispensed" && item.batch?.state === "active" && dispensing?.member?.member === member;
  return isOwn
    ? {
        type: "info",
        title: t("dispensedHere", { date: formatDate(dispensing.time_ms) }),
        detail: t("dispensedDetail"),
      }
    : undefined;
}

/** Returns what only the organisation's own books know: a hold, an earlier date, or that a box was counted. */
function fromBooks(
  { restrictions, countedLots }: Found,
  catalogue: Catalogue,
  language: Language,
): Finding | undefined {
  const t = translator(MESSAGES, language);
  if (restrictions.length > 0) {
    const title = restrictions.map((code) => sentence(catalogue, code).title).join(" · ");
    return { type: "error", title, detail: adviceFor(restrictions, language) ?? t("keepApart") };
  }
  return countedLots.length > 0 ? { type: "info", title: t("countedBox"), detail: t("countedBoxDetail") } : undefined;
}

function fromProof(
  { item }: Found,
  { verdict, purpose, reading, timeline }: Proof,
  catalogue: Catalogue,
  language: Language,
): Finding | undefined {
  const t = translator(MESSAGES, language);
  const explanation = explain(catalogue, verdict, { purpose, language, reading });
  const { overall } = explanation;
  const reason = leadReason(explanation);
  const isDispensable =
    timeline &&
    item &&
    isSameHistory(timeline, item.history) &&
    item.actions.some(({ action }) => action === "dispense");
  const okDetail = t(verdict.reasons.includes("issuer.recorded-by-hospital") ? "okRecorded" : "okDetail");
  if (overall.severity === "ok")
    return isDispensable ? { type: "success", title: t("okToDispense"), detail: okDetail } : undefined;
  // The verifier warns about every opened pack, because it cannot know who opened it.
  const isOpenedHere =
    isDispensable &&
    item.state === "partly-dispensed" &&
    verdict.reasons.every((code) => HARMLESS_REASONS.includes(code)) &&
    item.history.every(({ kind, member }) => kind !== "dispense-partly" || member?.member === item.holder?.member);
  if (isOpenedHere)
    return {
      type: "info",
      title: t("openedHere", { quantity: item.quantity_left ? quantityText(item.quantity_left, language) : "" }),
      detail: t("openedDetail"),
    };
  const type = overall.severity === "bad" ? "error" : "warning";
  // The catalogue's advice addresses patients, so staff get the overall instruction in its place.
  const advice =
    purpose === "dispenser" && reason !== overall && (adviceFor(verdict.reasons, language) ?? overall.next);
  const others = hospitalSentences(explanation.reasons).filter((other) => other !== reason);
  return withWarnings(
    { type, title: reason.title, detail: [reason.detail, advice].filter(Boolean).join(" ") },
    others.map(({ title }) => title),
  );
}

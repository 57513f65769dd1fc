// The answer to the latest scan, and the failures that must stay in sight.

import { useQuery } from "@tanstack/react-query";
import { Alert, type AlertProps, Button, Flex } from "antd";
import type { ReactNode } from "react";
import { useUser } from "../../auth/user.js";
import { LinkButton } from "../../components/display.js";
import { formatUnits } from "../../components/quantity.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { patientName } from "../patients/api.js";
import { loadContents, REPORT } from "./api.js";
import { checkObjection, isPack, type Line } from "./lines.js";
import { LinkCodeButton } from "./link_code.js";
import { MESSAGES, OUTBOX_MESSAGES } from "./messages.js";
import { OUTBOX_PATH, useDesk, useDeskState } from "./provider.js";
import { useLineWords } from "./wording.js";

/** Shows the outcome of the latest scan. While scans wait for the node it is neutral, so an earlier green cannot be misread. */
export function Banner({ onReport }: { onReport: (line: Line) => void }): ReactNode {
  const [t, outbox, words, user] = [useMessages(MESSAGES), useMessages(OUTBOX_MESSAGES), useLineWords(), useUser()];
  const desk = useDesk();
  const { round, lines, latest, pending, needsConfirmation } = useDeskState();
  const line = lines.find(({ id }) => id === latest?.id);
  const show = (props: AlertProps): ReactNode => (
    <Alert className="dispense-banner dispense-alert" showIcon {...props} />
  );
  if (pending > 0)
    return show({ type: "info", title: t("checking", { count: pending }), description: t("checkingDetail") });
  if (!line)
    return (
      round &&
      !needsConfirmation &&
      show({ type: "info", title: t("ready", { name: patientName(round.patient) }), description: t("readyDetail") })
    );
  // These have their own place on the page, where they stay until they are settled.
  if (line.outcome.state === "question" || line.outcome.state === "unknown" || line.outcome.state === "rejected")
    return null;
  const { tone, title, detail } = latest?.isRepeat
    ? { tone: "warning" as const, title: t("repeat"), detail: t("repeatDetail") }
    : words.outcome(line);
  const { outcome } = line;
  const mayOverride = checkObjection(line) !== undefined;
  const isSuspect =
    isPack(line) &&
    !mayOverride &&
    (latest?.isRepeat || (outcome.state === "refused" && !("refusal" in outcome.cause)));
  const action = (
    <Flex gap="small" wrap>
      {outcome.state === "queued" && <LinkButton to={OUTBOX_PATH}>{outbox("title")}</LinkButton>}
      <RestButton line={line} />
      <LinkCodeButton line={line} />
      {mayOverride && <Button onClick={() => desk.override(line.id)}>{t("override")}</Button>}
      {isSuspect && <LinkButton to={paths.item(line.code)}>{t("journey")}</LinkButton>}
      {isSuspect && user.may(REPORT) && (
        <Button type={tone === "error" ? "primary" : "default"} danger onClick={() => onReport(line)}>
          {t("report")}
        </Button>
      )}
    </Flex>
  );
  return show({
    type: tone === "neutral" ? "info" : tone,
    title,
    description: (
      <>
        <div>{words.summary(line)}</div>
        {detail}
      </>
    ),
    action,
  });
}

/** Offers the quantity that the prescription has left, if the pack holds more. */
function RestButton({ line }: { line: Line }): ReactNode {
  const t = useMessages(MESSAGES);
  const language = useLanguage();
  const desk = useDesk();
  const units = checkObjection(line)?.availableUnits;
  const pack = useQuery({
    queryKey: ["pack-contents", line.code],
    queryFn: () => loadContents(line.code),
    enabled: Boolean(units) && !line.shelf,
  });
  const contents = line.shelf?.contents ?? pack.data;
  if (!units || !contents) return null;
  return (
    <Button type="primary" onClick={() => desk.dispenseRest(line.id)}>
      {t("dispenseRest", { quantity: formatUnits(units, contents, language) })}
    </Button>
  );
}

/** Lists the dispensings whose response was lost, and the failures that the user may have missed. */
export function Failures(): ReactNode {
  const [t, words, desk] = [useMessages(MESSAGES), useLineWords(), useDesk()];
  const { lines, pending } = useDeskState();
  const pinned = lines.filter(({ isPinned }) => isPinned);
  const describe = (line: Line): ReactNode => {
    const { title, detail } = words.outcome(line);
    const context = "dispensing" in line.outcome ? detail : line.round && patientName(line.round.patient);
    return (
      <li key={line.id}>
        <strong>{title}</strong> · {[words.summary(line), context].filter(Boolean).join(" · ")}
      </li>
    );
  };
  return (
    <>
      {lines
        .filter(({ outcome }) => outcome.state === "unknown")
        .map((line) => (
          <Alert
            key={line.id}
            className="dispense-alert"
            type="error"
            showIcon
            title={words.outcome(line).title}
            description={
              <>
                <div>{words.summary(line)}</div>
                {t("unknownDetail")}
              </>
            }
            action={
              <Button type="primary" loading={pending > 0} onClick={() => desk.retry(line.id)}>
                {t("sendAgain")}
              </Button>
            }
          />
        ))}
      {pinned.length > 0 && (
        <Alert
          className="dispense-alert dispense-pinned"
          type="error"
          showIcon
          title={t("pinned", { count: pinned.length })}
          description={<ul tabIndex={0}>{pinned.map(describe)}</ul>}
          action={<Button onClick={() => desk.dismissPinned()}>{t("dismiss")}</Button>}
        />
      )}
    </>
  );
}

import { Alert } from "antd";
import { type ReactNode, useEffect } from "react";
import { useLocation, useSearchParams } from "react-router";
import { LinkButton } from "../../components/display.js";
import { Page } from "../../components/page.js";
import { useMessages } from "../../i18n/messages.js";
import { type Draft, EMPTY, useDraft } from "./draft.js";
import { MESSAGES } from "./messages.js";
import { Outcome } from "./outcome.js";
import { Scanning } from "./scanning.js";
import { hasOpenTasks, useReceiving } from "./submission.js";

/** Receives a delivery. The order in the address applies once no other delivery is in progress. */
export function ReceivePage(): ReactNode {
  const t = useMessages(MESSAGES);
  const [[draft, update], receiving] = [useDraft(), useReceiving()];
  const [params, setParams] = useSearchParams();
  const wanted = params.get("order");
  const isBusy = isUnfinished(draft);
  useEffect(() => {
    if (wanted === null || (isBusy && wanted !== draft.order)) return;
    if (!isBusy) update(() => ({ ...EMPTY, order: wanted }));
    setParams({}, { replace: true });
  }, [wanted, isBusy, draft.order]);
  return (
    <Page title={t("receiving")} actions={<LinkButton to="/receive/history">{t("receipts")}</LinkButton>}>
      {wanted !== null && isBusy && wanted !== draft.order && (
        <Alert type="warning" showIcon title={t("otherDelivery")} />
      )}
      {draft.submission ? (
        <Outcome submission={draft.submission} receiving={receiving} />
      ) : (
        <Scanning receiving={receiving} />
      )}
    </Page>
  );
}

/** Reminds the user of an unfinished delivery on every other page, and before the tab closes. */
export function DeliveryNotice(): ReactNode {
  const t = useMessages(MESSAGES);
  const [[draft], { pathname }] = [useDraft(), useLocation()];
  const isBusy = isUnfinished(draft);
  useEffect(() => {
    if (!isBusy) return undefined;
    const warn = (event: Event): void => event.preventDefault();
    addEventListener("beforeunload", warn);
    return () => removeEventListener("beforeunload", warn);
  }, [isBusy]);
  if (!isBusy || pathname === "/receive") return null;
  return (
    <Alert
      type="info"
      showIcon
      title={t("deliveryOpen", { count: draft.lines.length })}
      action={
        <LinkButton size="small" to="/receive">
          {t("continue")}
        </LinkButton>
      }
    />
  );
}

const isUnfinished = ({ lines, submission }: Draft): boolean =>
  submission ? hasOpenTasks(submission) : lines.length > 0;

import { useMutation } from "@tanstack/react-query";
import { Alert, App, Button, Card, Flex } from "antd";
import { type ReactNode, useState } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, body, randomKey } from "../../api/client.js";
import { objectionsOf, type Override } from "../../api/override.js";
import { useUser } from "../../auth/user.js";
import { LinkButton } from "../../components/display.js";
import { ErrorAlert } from "../../components/error_alert.js";
import { FormDialog } from "../../components/form_dialog.js";
import { acceptedCodes, actOnItems, ItemOutcomes } from "../../components/item_outcomes.js";
import { MESSAGES as SHARED } from "../../components/messages.js";
import { OverrideOffer } from "../../components/override_offer.js";
import { PrintButton } from "../../components/printout.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { useScanner } from "../../scanner/scanner.js";
import { playSound } from "../../scanner/sounds.js";
import { DiscrepancyDialog } from "../orders/dialogs.js";
import { ItemList } from "../orders/steps.js";
import { EMPTY, useDraft } from "./draft.js";
import { LineTable, warningTexts } from "./line_table.js";
import { MESSAGES } from "./messages.js";
import { ReceiptSheet } from "./receipt_sheet.js";
import { ReceiptLines } from "./receipts.js";
import { hasOpenTasks, type Receiving, type Submission, toItems, toQuarantine, toReports } from "./submission.js";

/** Shows what became of a confirmed delivery, and what is left to do about it. */
export function Outcome({ submission, receiving }: { submission: Submission; receiving: Receiving }): ReactNode {
  const t = useMessages(MESSAGES);
  const [[, update], { message }] = [useDraft(), App.useApp()];
  const [dialog, setDialog] = useState<"report" | "finish">();
  const { isReceived, isReported } = submission;
  const mark = (progress: Partial<Submission>): void =>
    update((draft) => ({ ...draft, submission: draft.submission && { ...draft.submission, ...progress } }));
  const misprinted = toQuarantine(submission);
  const quarantine = useMutation({
    mutationFn: async () =>
      actOnItems(await toItems(misprinted), (codes) =>
        body(api.POST("/v1/packs/quarantine", { params: { query: { reason: DOCUMENTS_DIFFER } }, body: codes })),
      ),
    onSuccess: (outcomes) => mark({ isQuarantined: acceptedCodes(outcomes).length === outcomes.length }),
  });
  const mayQuarantine = useUser().may("post /v1/packs/quarantine") && misprinted.length > 0;
  const reports = toReports(submission);
  const hasTasks = hasOpenTasks(submission);
  const hasDifferences =
    submission.rejected.length > 0 || submission.despatches.some(({ missing }) => missing.length > 0);
  const mayGoBack = !isReceived && objectionsOf(receiving.error).length > 0;
  const goBack = (): void => (receiving.reset(), update((draft) => ({ ...draft, submission: undefined })));
  const finish = (): Promise<void> => Promise.resolve((receiving.reset(), update(() => EMPTY)));
  useScanner(() => {
    playSound("refusal");
    void message.warning(t(isReceived && !hasTasks ? "pressNext" : "finishFirst"));
  });
  if (receiving.isSending && !isReceived)
    return (
      <div aria-busy>
        <Alert type="info" showIcon title={t("receivingNow")} />
      </div>
    );
  return (
    <>
      {isReceived && <Result submission={submission} />}
      {!isReceived && <Obstacle submission={submission} receiving={receiving} />}
      <ErrorAlert error={quarantine.error} />
      {quarantine.data && (
        <Card size="small">
          <ItemOutcomes title={t("quarantine")} outcomes={quarantine.data} />
        </Card>
      )}
      {isReported && <Alert type="info" showIcon title={t("reported")} />}
      <Flex justify="end" gap="small" wrap>
        {isReceived && hasDifferences && (
          <Button size="large" onClick={() => print()}>
            {t("printDifferences")}
          </Button>
        )}
        {submission.receipt && (
          <PrintButton size="large">
            <ReceiptSheet receipt={submission.receipt} />
          </PrintButton>
        )}
        {mayQuarantine && (
          <Button size="large" loading={quarantine.isPending} onClick={() => quarantine.mutate()}>
            {t("quarantineMismatched")}
          </Button>
        )}
        {reports.length > 0 && (
          <Button size="large" type="primary" onClick={() => setDialog("report")}>
            {t("report")}
          </Button>
        )}
        {mayGoBack ? (
          <Button size="large" type="primary" onClick={goBack}>
            {t("backToList")}
          </Button>
        ) : (
          <Button
            size="large"
            type={hasTasks ? "default" : "primary"}
            disabled={receiving.isSending}
            onClick={() => (hasTasks ? setDialog("finish") : void finish())}
          >
            {t(isReceived ? "nextDelivery" : "discard")}
          </Button>
        )}
      </Flex>
      {dialog === "report" && (
        <DiscrepancyDialog
          reports={reports}
          onSent={() => mark({ isReported: true })}
          onClose={() => setDialog(undefined)}
        >
          {reports.map(({ follows, findings: { missing, over, misaligned } }) => (
            <p key={follows}>
              <strong>
                {t("reportSummary", { missing: missing.length, over: over.length, misaligned: misaligned.length })}
              </strong>
            </p>
          ))}
        </DiscrepancyDialog>
      )}
      {dialog === "finish" && (
        <FormDialog
          title={t("unfinishedTitle")}
          submitLabel={t("finishAnyway")}
          isDangerous
          onSubmit={finish}
          onClose={() => setDialog(undefined)}
        >
          <p>{t(isReceived ? "unfinishedDetail" : "unconfirmedDetail")}</p>
        </FormDialog>
      )}
    </>
  );
}

/** Shows what keeps the submission from being complete, and offers to try again or to override contracts. */
function Obstacle({ submission, receiving }: { submission: Submission; receiving: Receiving }): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const isRefused = objectionsOf(receiving.error).length > 0;
  // The node remembers its refusal under the old key.
  const resend = (override: Override): void => receiving.send({ ...submission, key: randomKey(), override });
  return (
    <>
      <ErrorAlert error={!isRefused && receiving.error} />
      <Alert
        type="warning"
        showIcon
        title={t(isRefused ? "stoppedByContract" : "unconfirmed")}
        description={isRefused ? undefined : t("retrySafe")}
        action={
          !isRefused && (
            <Button type="primary" onClick={() => receiving.send(submission)}>
              {common("retry")}
            </Button>
          )
        }
      />
      <OverrideOffer
        objections={isRefused ? objectionsOf(receiving.error, submission.override?.objections) : []}
        scope={t("overrideDelivery")}
        reason={submission.override?.reason}
        hint={t("overrideHint")}
        onOverride={resend}
      />
    </>
  );
}

function Result({
  submission: { accepted, rejected, despatches, receipt, override, hasContractQuarantine },
}: {
  submission: Submission;
}): ReactNode {
  const [t, shared] = [useMessages(MESSAGES), useMessages(SHARED)];
  const missing = despatches.flatMap((despatch) => despatch.missing);
  // The answer to a repeated request has no warning, so the preview counts too.
  const quarantined = accepted.filter(({ preview }) => preview?.quarantine);
  const hasQuarantine = hasContractQuarantine === true || quarantined.length > 0;
  const isOverridden = Boolean(override?.objections.length) && accepted.length > 0;
  const title =
    accepted.length === 0
      ? "receivedNothing"
      : hasQuarantine
        ? "receivedQuarantined"
        : rejected.length + missing.length > 0
          ? "receivedPartly"
          : "received";
  const papers =
    receipt &&
    [t("receiptNamed", { number: receipt.number }), receipt.supplier, receipt.delivery_note, receipt.order]
      .filter(Boolean)
      .join(" · ");
  return (
    <>
      <Alert
        type={title === "received" && !isOverridden && !receipt?.late ? "success" : "warning"}
        showIcon
        title={<strong>{t(title)}</strong>}
        description={
          (papers || hasQuarantine || isOverridden) && (
            <>
              {printable(papers ?? "")}
              {isOverridden && <div>{t("contractOverridden")}</div>}
              {hasQuarantine && <div>{shared("contractQuarantineDetail")}</div>}
            </>
          )
        }
      />
      {warningTexts(receipt?.warnings, t).map((text) => (
        <Alert key={text} type="warning" showIcon title={text} />
      ))}
      {quarantined.length > 0 && (
        <Card size="small" title={<h2>{t("inQuarantine", { count: quarantined.length })}</h2>}>
          <LineTable rows={quarantined} />
        </Card>
      )}
      {rejected.length > 0 && (
        <Card size="small" title={<h2>{t("setAside", { count: rejected.length })}</h2>}>
          <LineTable
            rows={rejected}
            actions={({ line }) =>
              line.reading.serial !== null && (
                <LinkButton size="small" type="link" to={paths.item(line.code)}>
                  {t("view")}
                </LinkButton>
              )
            }
          />
        </Card>
      )}
      {missing.length > 0 && (
        <Card size="small">
          <ItemList title={t("missing", { count: missing.length })} items={missing} />
        </Card>
      )}
      {receipt && receipt.lines.length > 0 && (
        <Card size="small" title={<h2>{t("receivedGoods")}</h2>}>
          <ReceiptLines receipt={receipt} />
        </Card>
      )}
    </>
  );
}

/** The quarantine reason for goods whose papers or print differ from the ledger. */
const DOCUMENTS_DIFFER = "4";

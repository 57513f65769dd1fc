import { useQuery } from "@tanstack/react-query";
import { Alert, App } from "antd";
import type { ReactNode } from "react";
import { api, body, hasWarning, type Schema } from "../../api/client.js";
import { useMedicineNames } from "../../api/queries.js";
import { actsAsRegulator, useUser } from "../../auth/user.js";
import { Loaded } from "../../components/error_alert.js";
import { FormDialog } from "../../components/form_dialog.js";
import { formatNumber } from "../../i18n/format.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import type { Scope } from "./api.js";
import { sum } from "./counts.js";
import { className, scopeName, useCauseNames } from "./labels.js";
import { MESSAGES as LETTERS } from "./letters/messages.js";
import { FORM_MESSAGES, MESSAGES } from "./messages.js";

export const CHOICE_LABELS = {
  recall: "recall",
  withdraw: "withdraw",
  lock: "hold",
  quarantine: "hold",
} as const;

/** A measure on the ledger. */
export type Choice = keyof typeof CHOICE_LABELS;

/** A measure that is filled in and not sent yet. */
export interface Draft {
  scope: Scope;
  isOnLedger: boolean;
  choice: Choice;
  severity?: number;
  cause?: number;
  reason?: number;
}

/** Shows the effect of a measure and sends it. `onDone` gets the address of the result. */
export function ConfirmMeasure({
  draft,
  onDone,
  onClose,
}: {
  draft: Draft;
  onDone: (path: string) => void;
  onClose: () => void;
}): ReactNode {
  const [t, words] = [useMessages(FORM_MESSAGES), useMessages(MESSAGES)];
  const letters = useMessages(LETTERS);
  const { message } = App.useApp();
  const user = useUser();
  const { scope, isOnLedger, choice, severity = 0, cause = 0, reason = 0 } = draft;
  const [nameOf, causeOf] = [useMedicineNames([scope.product]), useCauseNames()];
  const submit = async (): Promise<void> => {
    const { data, response } = await api.POST("/v1/recalls", {
      // Otherwise a regulator that is a hospital too would act as the hospital.
      params: { query: CHOICE_LABELS[choice] !== "hold" && actsAsRegulator(user) ? { as: "regulator" } : {} },
      body: { ...scope, measure: choice, severity, cause, reason },
    });
    void (data?.cause_recorded === false ? message.warning(t("causeLost")) : message.success(t("recorded")));
    const warnings = WARNINGS.filter((warning) => hasWarning(response, warning));
    for (const warning of warnings) void message.warning(letters(warning), WARNING_SECONDS);
    onDone(warnings.includes("several-batches") ? paths.letters : paths.recall(scope.product, scope.lot));
  };
  const kind = CHOICE_LABELS[choice];
  return (
    <FormDialog title={t(kind)} submitLabel={t(kind)} isDangerous onSubmit={submit} onClose={onClose}>
      <p>
        <strong>{scopeName(words, nameOf(scope.product), scope)}</strong>
      </p>
      <p>{[severity > 0 && className(words, severity), causeOf({ cause, reason })].filter(Boolean).join(" · ")}</p>
      {isOnLedger ? <Impact scope={scope} /> : <p>{t("notOnLedger")}</p>}
      <Alert className="spaced" type="warning" showIcon title={t(`${kind === "withdraw" ? "recall" : kind}Effect`)} />
    </FormDialog>
  );
}

function Impact({ scope }: { scope: Scope }): ReactNode {
  const t = useMessages(FORM_MESSAGES);
  const query = useQuery({
    queryKey: ["recall-impact", scope],
    queryFn: () => body(api.GET("/v1/recalls/impact", { params: { query: scope } })),
    gcTime: 0,
  });
  const describe = ({ stock }: Schema<"Impact">): string => {
    const count = (standing: string): string =>
      formatNumber(sum(stock.filter((row) => row.standing === standing).map(({ packs }) => packs)));
    return t("impact", {
      holders: new Set(stock.map(({ member }) => member)).size,
      held: count("held"),
      transit: count("in-transit"),
      dispensed: count("dispensed"),
    });
  };
  return <Loaded query={query}>{(impact) => <p>{describe(impact)}</p>}</Loaded>;
}

const WARNINGS = ["several-batches", "possibly-recalled", "unidentified-medicine"] as const;
const WARNING_SECONDS = 15;

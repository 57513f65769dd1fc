// The patients of one batch or medicine, whether or not the ledger knows it.

import { Alert, Card } from "antd";
import type { ReactNode } from "react";
import { useMedicineNames } from "../../api/queries.js";
import { Page } from "../../components/page.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import type { Scope } from "./api.js";
import { scopeName } from "./labels.js";
import { MESSAGES } from "./messages.js";
import { RecipientList } from "./recipient_list.js";

/** The patient list of the batch called `name`. */
export function BatchPatients({
  scope,
  name,
  hasLost = false,
}: {
  scope: Scope;
  name: string;
  hasLost?: boolean;
}): ReactNode {
  const t = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  return (
    <Card size="small">
      <RecipientList
        subject={scope}
        sheet={{ title: t("patientSheet"), facts: [[common("medicine"), name]] }}
        hasLost={hasLost}
      />
    </Card>
  );
}

/** The page of a batch that only patients' records may name. */
export function UnreceivedBatchPage({ scope }: { scope: Scope }): ReactNode {
  const t = useMessages(MESSAGES);
  const name = scopeName(t, useMedicineNames([scope.product])(scope.product), scope);
  return (
    <Page title={t("title", { kind: t("patients"), name })} parent={{ path: "/recalls", label: t("recalls") }}>
      <Alert type="info" showIcon title={t("onlyInRecords")} />
      <BatchPatients scope={scope} name={name} />
    </Page>
  );
}

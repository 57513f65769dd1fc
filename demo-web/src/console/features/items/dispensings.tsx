// The organisation's dispensings from one pack, or from a batch without serials.

import { useMutation, useQuery } from "@tanstack/react-query";
import { Button } from "antd";
import { type ReactNode, useState } from "react";
import { useNavigate } from "react-router";
import type { Schema } from "../../api/client.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { ErrorAlert, Loaded } from "../../components/error_alert.js";
import { LATE } from "../../components/late_fields.js";
import { QuantityText } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { formatTime } from "../../i18n/format.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { listDispensings, outstanding, type Source } from "../dispense/api.js";
import { REVERSAL_MESSAGES } from "../dispense/messages.js";
import { ReversalDialog } from "../dispense/reversal_dialog.js";
import { readFhir } from "../patients/api.js";
import { Section } from "./display.js";
import { MESSAGES } from "./messages.js";

type Dispensing = Schema<"DispensingRecord">;

async function loadPatientId({ record, record_type: type }: Dispensing): Promise<string> {
  const { subject, patient } = await readFhir<Partial<Record<"subject" | "patient", { reference: string }>>>(
    `/fhir/${type}/${record}`,
  );
  return (subject ?? patient)?.reference.split("/").at(-1) ?? "";
}

/** Lists the dispensings. It reads a patient's record only on request, because each read is logged. */
export function Dispensings({ source, canCorrect }: { source: Source; canCorrect: boolean }): ReactNode {
  const [t, common, navigate] = [useMessages(MESSAGES), useMessages(COMMON), useNavigate()];
  const reversal = useMessages(REVERSAL_MESSAGES);
  const late = useMessages(LATE);
  const user = useUser();
  const actions = (["return", "correct"] as const).filter(
    (kind) => user.may(`post /v1/dispensings/${kind}`) && (kind === "return" || canCorrect),
  );
  const [chosen, setChosen] = useState<{ kind: "return" | "correct"; dispensingId: string }>();
  const query = useQuery({
    queryKey: ["item-dispensings", source],
    queryFn: () => listDispensings(source),
    gcTime: 0,
  });
  const open = useMutation({
    mutationFn: loadPatientId,
    onSuccess: (id) => navigate(paths.patient(id)),
    meta: { skipReload: true },
  });
  return (
    <Section title={t("dispensings")}>
      <ErrorAlert error={open.error} />
      <Loaded query={query}>
        {(rows) => (
          <DataTable
            rows={rows}
            rowKey={({ id }) => id}
            empty=""
            hasCard={false}
            hasFilter={false}
            pageSize={10}
            columns={[
              {
                title: common("time"),
                value: (row) =>
                  row.late ? `${formatTime(row.late.time_ms)} · ${late("late")}` : formatTime(row.time_ms),
                width: 160,
              },
              { title: t("staff"), value: ({ staff }) => staff },
              {
                title: common("quantity"),
                align: "right",
                render: ({ quantity }) => <QuantityText quantity={quantity} />,
              },
              {
                title: t("returned"),
                align: "right",
                render: ({ returned_quantity: returned }) => returned.value > 0 && <QuantityText quantity={returned} />,
              },
              rows.some(({ record }) => record) && {
                title: common("patient"),
                render: (row) =>
                  row.record && (
                    <Button type="link" size="small" onClick={() => open.mutate(row)}>
                      {t("openPatient")}
                    </Button>
                  ),
              },
              actions.length > 0 && {
                title: common("actions"),
                render: (row) =>
                  outstanding(row) > 0 &&
                  actions.map((kind) => (
                    <Button
                      key={kind}
                      type="link"
                      size="small"
                      onClick={() => setChosen({ kind, dispensingId: row.id })}
                    >
                      {reversal(kind)}
                    </Button>
                  )),
              },
            ]}
          />
        )}
      </Loaded>
      {chosen && <ReversalDialog {...chosen} source={source} onClose={() => setChosen(undefined)} />}
    </Section>
  );
}

import { useQuery } from "@tanstack/react-query";
import { Alert, Form, Input, Select } from "antd";
import type { ReactNode } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import type { Entry } from "../../../shared/hospital/fhir.js";
import { api, body } from "../../api/client.js";
import { productCode } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { InputError, Loaded } from "../../components/error_alert.js";
import { FormDialog } from "../../components/form_dialog.js";
import { LateChoice, lateQuery, type LateValues } from "../../components/late_fields.js";
import { formatUnits, unitName } from "../../components/quantity.js";
import { formatTime } from "../../i18n/format.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { loadPatient, patientName, readFhir } from "../patients/api.js";
import { controlledQuery } from "../stock/queries.js";
import { type Dispensing, listDispensings, outstanding, type Source } from "./api.js";
import { REVERSAL_MESSAGES } from "./messages.js";
import { useDesk } from "./provider.js";
import { QuantityField, toQuantity } from "./quantity_field.js";

/** The undo of a mistake, which restocks, a patient's return, which goes on hold, or a rest that was destroyed. */
export type Reversal = "undo" | "return" | "discard";

/** Returns a function that lists the reversals that the user may book for a product. */
export function useReversals(): (product: string | undefined) => Reversal[] {
  const user = useUser();
  const controlled = useQuery({ ...controlledQuery, enabled: user.may("get /v1/stock/controlled") }).data?.codes ?? [];
  const isControlled = (product: string): boolean => controlled.map(productCode).includes(productCode(product));
  return (product) =>
    (["return", "undo", "discard"] as const).filter(
      (kind) => user.may(`post /v1/dispensings/${kind}`) && (kind !== "discard" || isControlled(product ?? "")),
    );
}

interface ReversalDialogProps {
  kind: Reversal | "correct";
  /** The pack, or the batch without serials. */
  source: Source;
  /** Offers only the dispensing with this ID. */
  dispensingId?: string;
  /** Offers only the dispensing that wrote the patient's record with this ID. */
  recordId?: string;
  /** The medicine's name, to show in the dialog. */
  medicine?: string;
  onScan?: (scan: string) => void;
  onClose: () => void;
}

interface Values extends LateValues {
  id?: string;
  quantity?: string;
  lot?: string;
  /** The reason for an undo or a correction, or the discarded amount. */
  text?: string;
}

/** Undoes or corrects a dispensing, or takes back what a patient returns. */
export function ReversalDialog({
  kind,
  source,
  dispensingId,
  recordId,
  medicine,
  onScan,
  onClose,
}: ReversalDialogProps): ReactNode {
  const [t, desk] = [useMessages(REVERSAL_MESSAGES), useDesk()];
  const language = useLanguage();
  const [form] = Form.useForm<Values>();
  const wanted = dispensingId ?? recordId;
  const isWanted = ({ id, record }: Dispensing): boolean =>
    id === wanted || (wanted !== undefined && record === wanted);
  const candidates = useQuery({
    queryKey: ["undo-candidates", source, wanted],
    queryFn: async () =>
      (await listDispensings(source, isWanted)).filter(
        (found) => (kind === "correct" || outstanding(found) > 0) && (wanted === undefined || isWanted(found)),
      ),
    // After a lost response the same request must be sent again, so the list must not change under the form.
    staleTime: "static",
    gcTime: 0,
  });
  const choose = (id: string | undefined): Dispensing | undefined =>
    candidates.data?.find((found, _, all) => found.id === id || all.length === 1);
  const chosen = choose(Form.useWatch("id", form));
  const submit = async ({ id, quantity = "", lot = "", text = "", ...late }: Values): Promise<void> => {
    const dispensing = choose(id);
    if (!dispensing) throw new InputError(t(candidates.data?.length ? "chooseOne" : "nothing"));
    const request = { ...("code" in source && source), dispensing: dispensing.id };
    if (kind === "correct") {
      await api.POST("/v1/dispensings/correct", { body: { dispensing: dispensing.id, lot, reason: text } });
      return;
    }
    if (kind === "discard") {
      await api.POST("/v1/dispensings/discard", { body: { ...request, amount: text } });
      return;
    }
    const pending =
      kind === "undo"
        ? api.POST("/v1/dispensings/undo", { params: { query: text.trim() ? { reason: text } : {} }, body: request })
        : api.POST("/v1/dispensings/return", {
            params: { query: lateQuery(late) },
            body: { ...request, quantity: toQuantity(quantity, dispensing.quantity.unit) },
          });
    desk.noteReversal(await body(pending), kind === "return");
  };
  return (
    <FormDialog<Values>
      title={t(kind)}
      submitLabel={t(kind === "return" ? "returnSubmit" : kind)}
      form={form}
      success={t(`${kind}Done`)}
      onSubmit={submit}
      onClose={onClose}
      {...(onScan && { onScan })}
    >
      {medicine && (
        <p>
          <strong>{medicine}</strong>
        </p>
      )}
      <Loaded query={candidates}>
        {(all) =>
          all.length === 0 ? (
            <Alert className="spaced" type="info" showIcon title={t("nothing")} />
          ) : (
            <>
              {all.length === 1 && chosen && (
                <p>
                  <Summary dispensing={chosen} />
                </p>
              )}
              {all.length > 1 && (
                <Form.Item name="id" label={t("dispensing")}>
                  <Select
                    options={all.map((dispensing) => ({
                      value: dispensing.id,
                      label: <Summary dispensing={dispensing} />,
                    }))}
                  />
                </Form.Item>
              )}
              <Alert
                className="spaced"
                type={kind === "undo" ? "warning" : "info"}
                showIcon
                title={t(`${kind}Effect`)}
              />
              {kind === "return" && chosen && (
                <QuantityField
                  label={t("returnedQuantity")}
                  unit={`/ ${outstanding(chosen)} ${unitName(chosen.quantity.unit, language, outstanding(chosen))}`}
                  max={outstanding(chosen)}
                />
              )}
              {kind === "correct" && (
                <Form.Item
                  name="lot"
                  label={t("correctLot")}
                  extra={"lot" in source && t("bookedLot", { lot: printable(source.lot) })}
                  rules={[{ required: true, whitespace: true }]}
                >
                  <Input autoComplete="off" />
                </Form.Item>
              )}
              {kind === "return" ? <LateChoice /> : <TextField kind={kind} />}
              {kind !== "discard" && chosen && !chosen.record && <p className="secondary">{t("noRecord")}</p>}
            </>
          )
        }
      </Loaded>
    </FormDialog>
  );
}

function TextField({ kind }: Pick<ReversalDialogProps, "kind">): ReactNode {
  const t = useMessages(REVERSAL_MESSAGES);
  const props =
    kind === "undo"
      ? { label: t("undoReason"), extra: t("undoReasonHint") }
      : {
          label: t(kind === "correct" ? "correctReason" : "discardedAmount"),
          rules: [{ required: true, whitespace: true }],
        };
  return (
    <Form.Item name="text" {...props}>
      <Input autoComplete="off" maxLength={100} />
    </Form.Item>
  );
}

/** The patient, time and quantity of a dispensing. The patient is read only when shown, because each read is logged. */
function Summary({ dispensing }: { dispensing: Dispensing }): ReactNode {
  const t = useMessages(REVERSAL_MESSAGES);
  const language = useLanguage();
  const { record, record_type: type, time_ms: time, staff } = dispensing;
  const patient = useQuery({
    queryKey: ["dispensing-patient", record],
    queryFn: async () => {
      const entry = await readFhir<Entry>(`/fhir/${type ?? "MedicationDispense"}/${encodeURIComponent(record ?? "")}`);
      return loadPatient((entry.subject ?? entry.patient)?.reference?.split("/").at(-1) ?? "");
    },
    enabled: Boolean(record),
  });
  const name = patient.isError ? t("patientUnavailable") : patient.data && patientName(patient.data);
  return [
    name,
    formatTime(dispensing.late?.time_ms ?? time),
    formatUnits(outstanding(dispensing), dispensing.quantity, language),
    printable(staff ?? ""),
  ]
    .filter(Boolean)
    .join(" · ");
}

import { useQuery } from "@tanstack/react-query";
import { Alert, Form, Input, Radio, Select } from "antd";
import type { ReactNode } from "react";
import type { Entry } from "../../../shared/hospital/fhir.js";
import { printable } from "../../../shared/printable.js";
import { api, body } from "../../api/client.js";
import { InputError, Loaded } from "../../components/error_alert.js";
import { FormDialog } from "../../components/form_dialog.js";
import { COMMON } from "../../i18n/common.js";
import { formatTime } from "../../i18n/format.js";
import { useMessages } from "../../i18n/messages.js";
import { loadPatient, patientName, readFhir } from "../patients/api.js";
import { type Dispensing, listDispensings, outstanding, parseQuantity, type Source } from "./api.js";
import { UNDO_MESSAGES } from "./messages.js";
import { useDesk } from "./provider.js";

interface UndoDialogProps {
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

interface Values {
  id?: string;
  reason: "mistake" | "return";
  amount?: string;
}

/** Undoes a dispensing as a mistake, or takes back some of its units. Offer it if `user.may("post /v1/dispensings/undo")`. */
export function UndoDialog({ source, dispensingId, recordId, medicine, onScan, onClose }: UndoDialogProps): ReactNode {
  const [t, desk] = [useMessages(UNDO_MESSAGES), useDesk()];
  const [form] = Form.useForm<Values>();
  const wanted = dispensingId ?? recordId;
  const isWanted = ({ id, record }: Dispensing): boolean =>
    id === wanted || (wanted !== undefined && record === wanted);
  const candidates = useQuery({
    queryKey: ["undo-candidates", source, wanted],
    queryFn: async () =>
      (await listDispensings(source, isWanted)).filter(
        (found) => outstanding(found) > 0 && (wanted === undefined || isWanted(found)),
      ),
    // After a lost response the same request must be sent again, so the list must not change under the form.
    staleTime: "static",
    gcTime: 0,
  });
  const choose = (id: string | undefined): Dispensing | undefined =>
    candidates.data?.find((found, _, all) => found.id === id || all.length === 1);
  const chosen = choose(Form.useWatch("id", form));
  const submit = async ({ id, reason, amount: typed = "1" }: Values): Promise<void> => {
    const dispensing = choose(id);
    if (!dispensing) throw new InputError(t(candidates.data?.length ? "chooseOne" : "nothing"));
    const max = outstanding(dispensing);
    const amount = reason === "return" ? parseQuantity(typed, max) : null;
    if (amount === undefined) throw new InputError(t("badQuantity", { max }));
    desk.noteUndo(
      await body(
        api.POST("/v1/dispensings/undo", {
          body: { ...("code" in source && source), dispensing: dispensing.id, amount },
        }),
      ),
    );
  };
  return (
    <FormDialog<Values>
      title={t("title")}
      submitLabel={t("title")}
      form={form}
      initialValues={{ reason: "mistake" }}
      success={t("done")}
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
              <ReasonFields max={chosen ? outstanding(chosen) : 1} />
              {chosen && !chosen.record && <p className="secondary">{t("noRecord")}</p>}
            </>
          )
        }
      </Loaded>
    </FormDialog>
  );
}

function ReasonFields({ max }: { max: number }): ReactNode {
  const [t, common] = [useMessages(UNDO_MESSAGES), useMessages(COMMON)];
  const isReturn = Form.useWatch<Values["reason"]>("reason") === "return";
  return (
    <>
      <Form.Item name="reason" label={common("reason")} extra={t(isReturn ? "returnEffect" : "mistakeEffect")}>
        <Radio.Group
          vertical
          options={[
            { value: "mistake", label: t("mistake") },
            { value: "return", label: t("returned") },
          ]}
        />
      </Form.Item>
      {isReturn && max > 1 && (
        <Form.Item name="amount" label={t("returnedQuantity")} initialValue="" preserve={false}>
          <Input inputMode="numeric" autoComplete="off" suffix={`/ ${max}`} />
        </Form.Item>
      )}
    </>
  );
}

/** The patient, time and quantity of a dispensing. The patient is read only when shown, because each read is logged. */
function Summary({ dispensing }: { dispensing: Dispensing }): ReactNode {
  const t = useMessages(UNDO_MESSAGES);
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
  return [name, formatTime(time), t("quantity", { count: outstanding(dispensing) }), printable(staff ?? "")]
    .filter(Boolean)
    .join(" · ");
}

import { Button, Flex, Form, Input, Modal } from "antd";
import { type ReactNode, useState } from "react";
import { Link } from "react-router";
import { printable } from "@medproof/verify/ui/printable.js";
import { type FindingsById, lotOf, productOf } from "../../../shared/hospital/batches.js";
import { wasGiven, whatIn } from "../../../shared/hospital/fhir.js";
import { quantityIn } from "../../../shared/hospital/units.js";
import { productCode, useMedicineNames } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { BatchLink, Code, StatusTag } from "../../components/display.js";
import { FormDialog } from "../../components/form_dialog.js";
import { PrintButton } from "../../components/printout.js";
import { LATE } from "../../components/late_fields.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import type { Source } from "../dispense/api.js";
import { RepeatDialog } from "../dispense/late_dialog.js";
import { REVERSAL_MESSAGES } from "../dispense/messages.js";
import { type Reversal, ReversalDialog, useReversals } from "../dispense/reversal_dialog.js";
import { CorrectBatchDialog } from "../items/correct_batch_dialog.js";
import { updateResource } from "./changes.js";
import { DispensingLabel } from "./label.js";
import { MESSAGES } from "./messages.js";
import { PatientSearch } from "./patient_search.js";
import { overrideOf, packOf, type PatientRecord, recallMark, timeOf } from "./records.js";

/** A patient's dispensings or vaccinations. */
export function RecordTable({
  records,
  recalls,
  isVaccines,
}: {
  records: PatientRecord[];
  recalls: FindingsById;
  isVaccines: boolean;
}): ReactNode {
  const [t, common, reversal] = [useMessages(MESSAGES), useMessages(COMMON), useMessages(REVERSAL_MESSAGES)];
  const user = useUser();
  const language = useLanguage();
  const reversalsOf = useReversals();
  const mayReverse = reversalsOf(undefined).length > 0;
  // A box that cannot leave its restricted batch on the ledger is corrected like counted stock.
  const movesBox = (record: PatientRecord): boolean => TRACE_CODE.test(packOf(record)) && !recallMark(record, recalls);
  const actionsOf = (record: PatientRecord): (Reversal | "correct")[] => {
    const mayCorrect = movesBox(record)
      ? user.may("post /v1/packs/correct-batch")
      : ("lot" in (sourceOf(record) ?? {}) || (user.roles.includes("qa") && recallMark(record, recalls))) &&
        user.may("post /v1/dispensings/correct");
    return [...reversalsOf(productOf(record)), ...(mayCorrect ? (["correct"] as const) : [])];
  };
  const [mistake, setMistake] = useState<PatientRecord>();
  const [reversed, setReversed] = useState<{ kind: Reversal | "correct"; record: PatientRecord; name: string }>();
  const source = reversed && sourceOf(reversed.record);
  const medicineName = useMedicineNames(records.flatMap((record) => productOf(record) ?? []));
  const registered = (record: PatientRecord): string | undefined => {
    const product = productOf(record);
    return product && medicineName(product) !== productCode(product) ? product : undefined;
  };
  const rows = records.map((record) => {
    const product = registered(record);
    return {
      record,
      product,
      name: product ? medicineName(product) : printable(whatIn(record)),
      lot: lotOf(record),
      pack: packOf(record),
      override: overrideOf(record),
      mark: recallMark(record, recalls),
    };
  });
  const mayOpenPacks = user.may("post /v1/packs/verify");
  // Staff who dispense undo the dispensing instead, which also corrects the stock.
  const mayMark = user.may("put /fhir/{kind}/{id}") && user.may("post /fhir/Patient/{id}/$erase");
  return (
    <>
      <DataTable
        rows={rows}
        rowKey={({ record }) => record.id}
        empty={t("noRecords")}
        hasCard={false}
        hasFilter={rows.length > 0}
        tableProps={{ style: { minWidth: 720 } }}
        columns={[
          { title: common("time"), width: 160, value: ({ record }) => timeOf(record) },
          {
            title: isVaccines ? t("vaccine") : common("medicine"),
            value: ({ name, pack }) => `${name} ${pack}`,
            render: ({ product, name, pack, override }) => (
              <Flex vertical align="start">
                {product ? <Link to={paths.medicine(product)}>{name}</Link> : name}
                {pack &&
                  (mayOpenPacks ? (
                    <Link to={paths.item(pack)}>
                      <Code>{serialOf(pack)}</Code>
                    </Link>
                  ) : (
                    <Code>{serialOf(pack)}</Code>
                  ))}
                {override && <span className="secondary">{t("overridden", { reason: printable(override) })}</span>}
              </Flex>
            ),
          },
          {
            title: common("batch"),
            value: ({ lot }) => lot,
            render: ({ product, lot }) =>
              product && lot ? <BatchLink product={product} lot={lot} /> : <Code>{lot}</Code>,
          },
          {
            title: common("quantity"),
            align: "right",
            value: ({ record }) => (record.quantity ?? record.doseQuantity)?.value,
            render: ({ record }) => quantityIn(record, language),
          },
          {
            title: common("status"),
            value: ({ record, mark }) => [t(statusOf(record)), mark && t(mark)].filter(Boolean).join(" "),
            render: ({ record, mark }) => (
              <Flex gap="small">
                <StatusTag tone={record.status === "completed" ? "info" : "neutral"}>{t(statusOf(record))}</StatusTag>
                {mark && <StatusTag tone={mark === "recalled" ? "error" : "warning"}>{t(mark)}</StatusTag>}
              </Flex>
            ),
          },
          (mayMark || mayReverse) && {
            title: common("actions"),
            render: ({ record, name }) =>
              !wasGiven(record) ? (
                <MistakeActions record={record} onUndo={() => setReversed({ kind: "undo", record, name })} />
              ) : (
                <>
                  {sourceOf(record) &&
                    actionsOf(record).map((kind) => (
                      <Button key={kind} type="link" size="small" onClick={() => setReversed({ kind, record, name })}>
                        {reversal(kind)}
                      </Button>
                    ))}
                  {mayReverse && !isVaccines && (
                    <PrintButton type="link" size="small" label={t("label")}>
                      <DispensingLabel recordId={record.id} />
                    </PrintButton>
                  )}
                  {mayMark && (
                    <Button type="link" size="small" onClick={() => setMistake(record)}>
                      {t("markError")}
                    </Button>
                  )}
                </>
              ),
          },
        ]}
      />
      {mistake && <MarkErrorDialog record={mistake} onClose={() => setMistake(undefined)} />}
      {reversed?.kind === "correct" && movesBox(reversed.record) ? (
        <CorrectBatchDialog
          code={packOf(reversed.record)}
          serial={packOf(reversed.record)}
          bookedLot={lotOf(reversed.record)}
          name={reversed.name}
          onClose={() => setReversed(undefined)}
        />
      ) : (
        source && (
          <ReversalDialog
            kind={reversed.kind}
            source={source}
            recordId={reversed.record.id}
            medicine={reversed.name}
            onClose={() => setReversed(undefined)}
          />
        )
      )}
    </>
  );
}

/** Offers to enter a mistaken dispensing again at its own time. A record that was only marked still needs its undo. */
function MistakeActions({ record, onUndo }: { record: PatientRecord; onUndo: () => void }): ReactNode {
  const late = useMessages(LATE);
  const reversal = useMessages(REVERSAL_MESSAGES);
  const user = useUser();
  const [patient, setPatient] = useState<{ id: string } | "other">();
  const close = (): void => setPatient(undefined);
  const source = sourceOf(record);
  const id = (record.subject ?? record.patient)?.reference?.split("/").at(-1);
  if (!source || !id || record.status !== "entered-in-error" || !user.roles.includes("pharmacist")) return null;
  const { value = "", unit } = record.quantity ?? record.doseQuantity ?? {};
  const earlier = {
    ...source,
    happened_at: timeOf(record).replace(" ", "T"),
    quantity: String(value),
    unit: unit === "pack" ? "pack" : "unit",
  } as const;
  return (
    <>
      {record.note && (
        <Button type="link" size="small" onClick={onUndo}>
          {reversal("undo")}
        </Button>
      )}
      <Button type="link" size="small" onClick={() => setPatient({ id })}>
        {late("again")}
      </Button>
      <Button type="link" size="small" onClick={() => setPatient("other")}>
        {late("otherPatient")}
      </Button>
      {patient === "other" ? (
        <Modal open title={late("otherPatient")} footer={null} onCancel={close}>
          <PatientSearch onSelect={setPatient} />
        </Modal>
      ) : (
        patient && (
          <RepeatDialog patient={patient} source={source} recordId={record.id} earlier={earlier} onClose={close} />
        )
      )}
    </>
  );
}

function MarkErrorDialog({ record, onClose }: { record: PatientRecord; onClose: () => void }): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const submit = ({ reason }: { reason: string }): Promise<void> => {
    const corrected: PatientRecord = {
      ...record,
      status: "entered-in-error",
      note: [...(record.note ?? []), { text: reason.trim() }],
    };
    return updateResource(corrected);
  };
  return (
    <FormDialog
      title={t("markErrorTitle")}
      submitLabel={t("markError")}
      success={t("markedError")}
      isDangerous
      onSubmit={submit}
      onClose={onClose}
    >
      <p>
        <strong>{printable([timeOf(record), whatIn(record), lotOf(record)].filter(Boolean).join(" · "))}</strong>
      </p>
      <p>{t("markErrorHint")}</p>
      <Form.Item name="reason" label={common("reason")} rules={[{ required: true, whitespace: true }]}>
        <Input autoFocus autoComplete="off" />
      </Form.Item>
    </FormDialog>
  );
}

/** Returns the pack or batch that a record was dispensed from. */
function sourceOf(record: PatientRecord): Source | undefined {
  const [code, product, lot] = [packOf(record), productOf(record), lotOf(record)];
  if (code) return { code };
  return product && lot && (record.contained || record.resourceType === "MedicationDispense")
    ? { product, lot }
    : undefined;
}

function statusOf(record: PatientRecord): keyof typeof MESSAGES {
  if (record.status === "completed") return record.resourceType === "Immunization" ? "vaccinated" : "dispensed";
  if (record.status === "entered-in-error") return "enteredInError";
  return wasGiven(record) ? "unfinished" : "notGiven";
}

const serialOf = (pack: string): string => pack.replace(/^\(01\)\d{14}\(21\)/, "");
const TRACE_CODE = /^\d{20}$/;

import { useMutation } from "@tanstack/react-query";
import { Button, Checkbox, Flex, Form } from "antd";
import { type ReactNode, useState } from "react";
import { useNavigate } from "react-router";
import { DataTable } from "../../components/data_table.js";
import { StatusTag } from "../../components/display.js";
import { ErrorAlert, InputError } from "../../components/error_alert.js";
import { FormDialog } from "../../components/form_dialog.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { findByWristband, type Patient, patientName } from "./api.js";
import { mergePatients, unmergePatient } from "./changes.js";
import { useHistory } from "./history.js";
import { MESSAGES } from "./messages.js";
import { PatientSearch, useDetailColumns } from "./patient_search.js";

/** Merges two records of one person, after showing them side by side. */
export function MergeDialog({ patient, onClose }: { patient: Patient; onClose: () => void }): ReactNode {
  const t = useMessages(MESSAGES);
  const [navigate, history] = [useNavigate(), useHistory()];
  const [pair, setPair] = useState<{ kept: Patient; duplicate: Patient }>();
  const choice = useMutation({
    mutationFn: async (chosen: Patient | string) => {
      const other = typeof chosen === "string" ? await findByWristband(chosen) : chosen;
      if (!other) throw new InputError(t("noneFound"));
      if (other.id === patient.id) throw new InputError(t("mergeSame"));
      setPair({ kept: patient, duplicate: other });
    },
    meta: { skipReload: true },
  });
  const submit = async (): Promise<void> => {
    if (!pair) throw new InputError(t("mergeMissing"));
    await mergePatients(pair.duplicate, pair.kept);
    history.clear();
    if (pair.kept.id !== patient.id) await navigate(paths.patient(pair.kept.id), { replace: true });
  };
  const requireTick = (_: unknown, isTicked: boolean): Promise<void> =>
    isTicked ? Promise.resolve() : Promise.reject(new Error(t("confirmMissing")));
  return (
    <FormDialog
      title={t("merge")}
      submitLabel={t("mergeSubmit")}
      success={t("merged")}
      width={760}
      onSubmit={submit}
      onClose={onClose}
      {...(!pair && { onScan: choice.mutate })}
    >
      {pair ? (
        <Flex vertical gap="middle">
          <Comparison {...pair} />
          <Flex gap="small" wrap>
            <Button onClick={() => setPair({ kept: pair.duplicate, duplicate: pair.kept })}>{t("swap")}</Button>
            <Button onClick={() => setPair(undefined)}>{t("chooseAgain")}</Button>
          </Flex>
          <span>{t("mergeHint")}</span>
          <Form.Item name="isSame" valuePropName="checked" preserve={false} rules={[{ validator: requireTick }]}>
            <Checkbox>{t("samePerson")}</Checkbox>
          </Form.Item>
        </Flex>
      ) : (
        <Flex vertical gap="small" className="spaced">
          <span>{t("mergeFind", { name: patientName(patient) })}</span>
          <PatientSearch autoFocus onSelect={choice.mutate} />
          <ErrorAlert error={choice.error} />
        </Flex>
      )}
    </FormDialog>
  );
}

function Comparison({ kept, duplicate }: { kept: Patient; duplicate: Patient }): ReactNode {
  const t = useMessages(MESSAGES);
  const rows = [{ title: t("name"), value: patientName }, ...useDetailColumns()].map(({ title, value }) => ({
    title,
    first: value(kept),
    second: value(duplicate),
  }));
  return (
    <DataTable
      rows={rows}
      rowKey={({ title }) => title}
      empty=""
      hasFilter={false}
      hasCard={false}
      columns={[
        { title: t("field"), render: ({ title }) => title },
        { title: t("kept"), render: ({ first }) => first },
        {
          title: t("duplicate"),
          render: ({ first, second }) => (
            <>
              {second} {first && second && first !== second && <StatusTag tone="warning">{t("differs")}</StatusTag>}
            </>
          ),
        },
      ]}
    />
  );
}

/** Undoes the merge of `duplicate`. */
export function UnmergeDialog({ duplicate, onClose }: { duplicate: Patient; onClose: () => void }): ReactNode {
  const t = useMessages(MESSAGES);
  return (
    <FormDialog
      title={t("unmerge")}
      submitLabel={t("unmerge")}
      success={t("unmerged")}
      onSubmit={() => unmergePatient(duplicate.id)}
      onClose={onClose}
    >
      <p>{t("unmergeHint", { name: patientName(duplicate) })}</p>
    </FormDialog>
  );
}

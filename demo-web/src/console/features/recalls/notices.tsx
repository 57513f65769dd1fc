// Recall notices that a hospital or pharmacy has entered for its own stock.

import { useQuery } from "@tanstack/react-query";
import { Button, Form, Input } from "antd";
import { type ReactNode, useState } from "react";
import { printable } from "../../../shared/printable.js";
import { api, body, type Schema } from "../../api/client.js";
import { useMedicineNames } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { Code, StatusTag } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import { FormDialog } from "../../components/form_dialog.js";
import { COMMON } from "../../i18n/common.js";
import { formatDate } from "../../i18n/format.js";
import { useMessages } from "../../i18n/messages.js";
import { loadNotices, scopeOf } from "./api.js";
import { className, scopeName, useCauseNames } from "./labels.js";
import { FORM_MESSAGES, MESSAGES } from "./messages.js";

type Notice = Schema<"StockNotice">;

export const LIFT_NOTICE = "post /v1/recalls/notices/{id}/lift";

/** All notices, including lifted ones and those for goods that have not arrived. */
export function NoticeList(): ReactNode {
  const [t, form, common] = [useMessages(MESSAGES), useMessages(FORM_MESSAGES), useMessages(COMMON)];
  const [user, causeOf] = [useUser(), useCauseNames()];
  const [lifting, setLifting] = useState<Notice>();
  const query = useQuery({ queryKey: ["recall-notices"], queryFn: () => loadNotices() });
  const nameOf = useMedicineNames(query.data?.map(({ product }) => product) ?? []);
  const status = ({ lifted }: Notice): ReactNode => (
    <>
      <StatusTag tone={lifted ? "neutral" : "error"}>{form(lifted ? "lifted" : "inForce")}</StatusTag>
      {lifted && (
        <div className="secondary">{printable(`${formatDate(lifted.time_ms)} · ${lifted.by} · ${lifted.reason}`)}</div>
      )}
    </>
  );
  return (
    <>
      <Loaded query={query}>
        {(notices) => (
          <DataTable
            rows={notices}
            rowKey={({ id }) => id}
            empty={form("noNotices")}
            columns={[
              { title: common("medicine"), value: ({ product }) => nameOf(product) },
              {
                title: common("batch"),
                value: ({ lot }) => lot,
                render: ({ lot }) => (lot === null ? t("allBatches") : <Code>{lot}</Code>),
              },
              { title: t("class"), value: ({ severity }) => className(t, severity) },
              { title: t("cause"), value: causeOf },
              { title: t("issuer"), value: ({ issuer }) => issuer },
              { title: form("reference"), value: ({ reference }) => reference },
              { title: form("entered"), width: 116, value: ({ time_ms: time }) => formatDate(time) },
              { title: common("status"), value: ({ lifted }) => form(lifted ? "lifted" : "inForce"), render: status },
              { title: form("publication"), render: (notice) => !notice.lifted && <PublicationTag notice={notice} /> },
              user.may(LIFT_NOTICE) && {
                title: common("actions"),
                render: (notice) =>
                  !notice.lifted && (
                    <Button size="small" onClick={() => setLifting(notice)}>
                      {form("lift")}
                    </Button>
                  ),
              },
            ]}
          />
        )}
      </Loaded>
      {lifting && <LiftNoticeDialog notice={lifting} onClose={() => setLifting(undefined)} />}
    </>
  );
}

/** The state of a notice on the ledger. */
export function PublicationTag({ notice: { publication } }: { notice: Notice }): ReactNode {
  return (
    <StatusTag tone={publication === "published" ? "info" : "warning"}>
      {useMessages(FORM_MESSAGES)(publication)}
    </StatusTag>
  );
}

/** Asks for the reason, and lifts a notice. */
export function LiftNoticeDialog({
  notice: { id, product, lot },
  onClose,
}: {
  notice: Notice;
  onClose: () => void;
}): ReactNode {
  const [t, form, common] = [useMessages(MESSAGES), useMessages(FORM_MESSAGES), useMessages(COMMON)];
  const nameOf = useMedicineNames([product]);
  const lift = (values: { reason: string }): Promise<unknown> =>
    body(api.POST("/v1/recalls/notices/{id}/lift", { params: { path: { id } }, body: values }));
  return (
    <FormDialog
      title={form("liftNotice")}
      submitLabel={form("liftNotice")}
      success={form("noticeLifted")}
      onSubmit={lift}
      onClose={onClose}
    >
      <p>
        <strong>{scopeName(t, nameOf(product), scopeOf(product, lot))}</strong>
      </p>
      <p>{form("liftNoticeDetail")}</p>
      <Form.Item name="reason" label={common("reason")} rules={[{ required: true, whitespace: true }]}>
        <Input maxLength={200} />
      </Form.Item>
    </FormDialog>
  );
}

import { useQuery } from "@tanstack/react-query";
import { Form, Input } from "antd";
import { type ReactNode, useEffect, useSyncExternalStore } from "react";
import { printable } from "../../shared/printable.js";
import { countersignerStore, type Subject } from "../api/countersigner.js";
import { useMedicineNames } from "../api/queries.js";
import { ErrorAlert } from "../components/error_alert.js";
import { FormDialog } from "../components/form_dialog.js";
import { loadPatient, patientName } from "../features/patients/api.js";
import { defineMessages, useMessages } from "../i18n/messages.js";

/** Takes the badge or password of the second person whom a request needs. */
export function CountersignerDialog(): ReactNode {
  const t = useMessages(MESSAGES);
  const request = useSyncExternalStore(countersignerStore.subscribe, countersignerStore.current);
  useEffect(() => countersignerStore.cancelAll, []);
  if (!request) return null;
  return (
    <FormDialog<{ name: string; password: string }>
      key={request.id}
      title={t("title")}
      submitLabel={t("confirm")}
      onSubmit={({ name, password }) => Promise.resolve(request.answer({ name, password }))}
      onScan={(badge) => request.answer({ badge })}
      onClose={() => request.answer()}
    >
      <p>
        <strong>
          <Summary subject={request.subject} />
        </strong>
      </p>
      <p>{t("hint")}</p>
      <Form.Item name="name" label={t("name")} rules={[{ required: true, whitespace: true }]}>
        <Input autoComplete="off" />
      </Form.Item>
      <Form.Item name="password" label={t("password")} rules={[{ required: true }]}>
        <Input type="password" autoComplete="new-password" />
      </Form.Item>
      {request.error !== undefined && (
        <div className="spaced">
          <ErrorAlert error={request.error} />
        </div>
      )}
    </FormDialog>
  );
}

/** Names the medicine, the quantity and the patient, as far as the request has them. */
function Summary({ subject: { product, body } }: { subject: Subject }): ReactNode {
  const t = useMessages(MESSAGES);
  const nameOf = useMedicineNames([product]);
  const { patient, quantity, lines = [] } = Array.isArray(body) ? {} : body;
  const found = useQuery({
    queryKey: ["patient", patient],
    queryFn: () => loadPatient(patient ?? ""),
    enabled: Boolean(patient),
    gcTime: 0,
  });
  const amounts = [
    Array.isArray(body) && t("codes", { count: body.length }),
    quantity && t(quantity.unit === "pack" ? "packs" : "units", { count: quantity.value }),
    ...lines.map(({ lot, quantity: packs, loose_units: units }) =>
      [lot && `${printable(lot)}:`, packs && t("packs", { count: packs }), units && t("units", { count: units })]
        .filter(Boolean)
        .join(" "),
    ),
  ];
  return [nameOf(product), ...amounts, found.data && patientName(found.data)].filter(Boolean).join(" · ");
}

const MESSAGES = defineMessages({
  title: ["A second person must confirm", "需要双人复核"],
  hint: [
    "This is a controlled medicine. A colleague checks the medicine and the quantity, and then scans their badge or enters their password.",
    "该药品为特殊管理药品。请复核人核对药品和数量后，扫描工牌或输入账号和密码。",
  ],
  codes: ["{count} scanned pack or case|{count} scanned packs or cases", "已扫码 {count} 件"],
  packs: ["{count} whole pack|{count} whole packs", "整包装 {count}"],
  units: ["{count} loose unit|{count} loose units", "拆零 {count}"],
  name: ["Second person's user name", "复核人账号"],
  password: ["Second person's password", "复核人密码"],
  confirm: ["Confirm", "确认复核"],
});

import { useQueries, useQuery } from "@tanstack/react-query";
import { Form, Input } from "antd";
import { type ReactNode, useEffect, useSyncExternalStore } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { countersignerStore, type Subject } from "../api/countersigner.js";
import { useMedicineNames } from "../api/queries.js";
import { ErrorAlert } from "../components/error_alert.js";
import { FormDialog } from "../components/form_dialog.js";
import { unitName } from "../components/quantity.js";
import { loadPatient, patientName } from "../features/patients/api.js";
import { medicineQuery } from "../features/stock/queries.js";
import { useLanguage } from "../i18n/language.js";
import { defineMessages, translate, useMessages } from "../i18n/messages.js";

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

/** Names the step, the medicines with their batches and quantities, and the patient. */
function Summary({ subject: { told, path, body } }: { subject: Subject }): ReactNode {
  const t = useMessages(MESSAGES);
  const language = useLanguage();
  const goods = told.goods ?? [];
  const products = goods.map(({ product }) => product);
  const nameOf = useMedicineNames(products);
  const medicines = useQueries({ queries: [...new Set(products)].map(medicineQuery) });
  const { patient, quantity, amount, lines = [] } = Array.isArray(body) ? {} : body;
  const found = useQuery({
    queryKey: ["patient", patient],
    queryFn: () => loadPatient(patient ?? ""),
    enabled: Boolean(patient),
    gcTime: 0,
  });
  const units = (count: number, product: string | null | undefined): string =>
    `${count} ${unitName(medicines.find(({ data }) => data?.product === product)?.data?.contents.unit ?? "unit", language, count)}`;
  const stated = goods.flatMap(({ product, lot, quantity: known }) => [
    nameOf(product),
    lot && t("batch", { lot }),
    known && translate([known.text_en, known.text_zh], language),
  ]);
  const requested = [
    Array.isArray(body) && t("codes", { count: body.length }),
    quantity && (quantity.unit === "pack" ? t("packs", { count: quantity.value }) : units(quantity.value, products[0])),
    amount,
    ...lines.map(({ product, lot, quantity: packs, loose_units: loose }) =>
      [lot && `${lot}:`, packs && t("packs", { count: packs }), loose && units(loose, product)]
        .filter(Boolean)
        .join(" "),
    ),
  ];
  const step = STEPS.find((name) => path.endsWith(`/${name}`));
  const amounts = goods.some((line) => line.quantity) ? [] : requested;
  return printable(
    [step && t(step), ...stated, ...amounts, found.data && patientName(found.data)].filter(Boolean).join(" · "),
  );
}

/** The last parts of the paths of the requests that are not evident from their goods. */
const STEPS = [
  "goods-in",
  "undo",
  "return",
  "discard",
  "approve",
  "write-off",
  "controlled",
  "link",
  "change",
  "settings",
] as const;

const MESSAGES = defineMessages({
  title: ["A second person must confirm", "需要双人复核"],
  hint: [
    "This concerns controlled medicines. A colleague checks it, and then scans their badge or enters their password.",
    "此操作涉及特殊管理药品。请复核人核对后，扫描工牌或输入账号和密码。",
  ],
  codes: ["{count} scanned pack or case|{count} scanned packs or cases", "已扫码 {count} 件"],
  packs: ["{count} whole pack|{count} whole packs", "整包装 {count}"],
  batch: ["batch {lot}", "批号 {lot}"],
  "goods-in": ["Receipt", "入库验收"],
  undo: ["Undo", "撤销"],
  return: ["Return", "退回"],
  discard: ["Discarded rest", "残余量销毁"],
  approve: ["Stocktake difference", "盘点差异"],
  "write-off": ["Write-off", "报损"],
  controlled: ["No longer treat as controlled", "移出特殊管理药品目录"],
  change: ["Change of details or pack size", "修改药品信息或包装规格"],
  link: ["Separate two codes", "解除编码关联"],
  settings: ["Switch the second person off", "关闭双人复核"],
  name: ["Second person's user name", "复核人账号"],
  password: ["Second person's password", "复核人密码"],
  confirm: ["Confirm", "确认复核"],
});

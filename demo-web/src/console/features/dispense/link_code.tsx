import { Button, Form } from "antd";
import { type ReactNode, useState } from "react";
import { api } from "../../api/client.js";
import { productCode } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { MedicineSelect } from "../../components/fields.js";
import { FormDialog } from "../../components/form_dialog.js";
import { COMMON } from "../../i18n/common.js";
import { defineMessages, useMessages } from "../../i18n/messages.js";
import { playSound } from "../../scanner/sounds.js";
import type { Line } from "./lines.js";
import { useDesk } from "./provider.js";

/** Offers to link a refused trace code to a medicine that was counted under another code. */
export function LinkCodeButton({ line: { check, outcome, medicine } }: { line: Line }): ReactNode {
  const t = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  const user = useUser();
  const desk = useDesk();
  const [isOpen, setOpen] = useState(false);
  const other = check?.reading?.products[0] ?? "";
  const isUnknown = !check?.counted_lots && (!medicine || check?.reasons.includes("identifier.not-recorded"));
  if (outcome.state !== "refused" || !other.startsWith("3:") || !isUnknown || !user.may("post /v1/medicines/link"))
    return null;
  const link = ({ product }: { product: string }): Promise<unknown> =>
    api.POST("/v1/medicines/link", {
      params: { query: { confirm: "false" } },
      body: { product, other, is_same: true },
    });
  // The ignored scan may have been the next patient's wristband.
  const onScan = (): void => {
    desk.doubtPatient();
    playSound("refusal");
  };
  return (
    <>
      <Button onClick={() => setOpen(true)}>{t("link")}</Button>
      {isOpen && (
        <FormDialog
          title={t("link")}
          success={t("linked")}
          onSubmit={link}
          onScan={onScan}
          onClose={() => setOpen(false)}
        >
          <p>{t("hint", { code: productCode(other) })}</p>
          <Form.Item name="product" label={common("medicine")} rules={[{ required: true }]}>
            <MedicineSelect />
          </Form.Item>
        </FormDialog>
      )}
    </>
  );
}

const MESSAGES = defineMessages({
  link: ["Link to a medicine", "关联药品"],
  hint: [
    "Every trace code that starts with {code} will count as this medicine. Compare the name, strength and maker with the box.",
    "以 {code} 开头的追溯码都将视为所选药品。请对照实物核对品名、规格和生产企业。",
  ],
  linked: ["Linked. Scan the box again.", "已关联，请重新扫码。"],
});

import { Alert, Flex, Form, Radio } from "antd";
import type { ReactNode } from "react";
import type { Schema } from "../../api/client.js";
import { downloadFile } from "../../api/files.js";
import { FormDialog } from "../../components/form_dialog.js";
import { useMessages } from "../../i18n/messages.js";
import { MESSAGES } from "./messages.js";

/** The packs or cases to label. */
export type LabelItems = Pick<Schema<"LabelRequest">, "items" | "product" | "serials">;

interface LabelDialogProps {
  title: string;
  /** The file's name without its extension. */
  name: string;
  load: () => Promise<LabelItems>;
  warning?: string;
  onClose: () => void;
}

/** Downloads labels as PDF or ZPL. */
export function LabelDialog({ title, name, load, warning, onClose }: LabelDialogProps): ReactNode {
  const t = useMessages(MESSAGES);
  const download = async ({ printer }: { printer: "pdf" | number }): Promise<void> => {
    const format = printer === "pdf" ? { format: "pdf" } : { format: "zpl", dpi: printer };
    const request = JSON.stringify({ ...(await load()), ...format });
    await downloadFile(`${name}.${format.format}`, "/v1/labels", {
      method: "POST",
      body: request,
      headers: { "content-type": "application/json" },
    });
  };
  return (
    <FormDialog
      title={title}
      submitLabel={t("download")}
      initialValues={{ printer: "pdf" }}
      onSubmit={download}
      onClose={onClose}
    >
      {warning && <Alert className="spaced" type="warning" showIcon title={warning} />}
      <Form.Item name="printer" label={t("format")}>
        <Radio.Group>
          <Flex vertical gap="small">
            <Radio value="pdf">{t("pdf")}</Radio>
            {[203, 300, 600].map((dpi) => (
              <Radio key={dpi} value={dpi}>
                {t("zpl", { dpi })}
              </Radio>
            ))}
          </Flex>
        </Radio.Group>
      </Form.Item>
    </FormDialog>
  );
}

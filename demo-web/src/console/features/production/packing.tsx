import { Alert, Button, Card, Flex, Form, Input, Radio } from "antd";
import { type ReactNode, useRef, useState } from "react";
import { api, body } from "../../api/client.js";
import { LinkButton } from "../../components/display.js";
import { FormDialog } from "../../components/form_dialog.js";
import { Page } from "../../components/page.js";
import { ScanList, useScanList } from "../../components/scan_list.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { normaliseCode, parseCode } from "../../scanner/codes.js";
import { LabelDialog } from "./labels.js";
import { MESSAGES } from "./messages.js";

/** Packs scanned items into a case or onto a pallet, and prints its label. */
export function Packing(): ReactNode {
  const t = useMessages(MESSAGES);
  const list = useScanList("packing", { isLookup: true });
  const [dialog, setDialog] = useState<"pack" | "label">();
  const [packed, setPacked] = useState<{ sscc: string; count: number }>();
  const close = (): void => setDialog(undefined);
  const pack = async (sscc: string): Promise<void> => {
    await api.POST("/v1/units/pack", { body: { sscc, items: list.codes } });
    setPacked({ sscc, count: list.codes.length });
    list.remove(list.codes);
  };
  return (
    <Page
      title={t("packing")}
      actions={
        <Button type="primary" disabled={list.codes.length === 0} onClick={() => setDialog("pack")}>
          {t("pack")}
        </Button>
      }
    >
      <span className="secondary">{t("packingHint")}</span>
      {packed && (
        <Alert
          type="success"
          showIcon
          title={t("packed", packed)}
          action={
            <Flex gap="small" wrap>
              <LinkButton to={paths.item(`(00)${packed.sscc}`)}>{t("openCase")}</LinkButton>
              <Button type="primary" onClick={() => setDialog("label")}>
                {t("printLabels")}
              </Button>
            </Flex>
          }
        />
      )}
      <Card size="small">
        <ScanList list={list} />
      </Card>
      {dialog === "pack" && <CaseDialog count={list.codes.length} pack={pack} onClose={close} />}
      {dialog === "label" && packed && (
        <LabelDialog
          title={t("caseLabel", packed)}
          name={`case-${packed.sscc}`}
          load={() => Promise.resolve({ items: [`(00)${packed.sscc}`] })}
          onClose={close}
        />
      )}
    </Page>
  );
}

interface CaseValues {
  source: "new" | "printed";
  prefix?: string;
  sscc?: string;
}

function CaseDialog({
  count,
  pack,
  onClose,
}: {
  count: number;
  pack: (sscc: string) => Promise<void>;
  onClose: () => void;
}): ReactNode {
  const t = useMessages(MESSAGES);
  const [form] = Form.useForm<CaseValues>();
  const source = Form.useWatch("source", form);
  // A retry after a lost response must name the same case, or the node would see a different request.
  const generated = useRef(new Map<string, string>());
  const submit = async ({ source: chosen, prefix = "", sscc = "" }: CaseValues): Promise<void> => {
    if (chosen === "printed") return pack(sscc.trim());
    const code =
      generated.current.get(prefix) ??
      (await body(api.POST("/v1/ssccs", { body: { company_prefix: prefix, count: 1 } }))).ssccs[0] ??
      "";
    generated.current.set(prefix, code);
    localStorage.setItem(PREFIX_KEY, prefix);
    return pack(code);
  };
  const takeScan = async (scan: string): Promise<void> => {
    const sscc = (await parseCode(await normaliseCode(scan))).readings[0]?.sscc;
    form.setFields([
      { name: "source", value: "printed" },
      { name: "sscc", value: sscc ?? "", errors: sscc ? [] : [t("noSscc")] },
    ]);
  };
  return (
    <FormDialog<CaseValues>
      form={form}
      title={t("packTitle", { count })}
      submitLabel={t("pack")}
      initialValues={{ source: "new", prefix: localStorage.getItem(PREFIX_KEY) ?? "" }}
      onSubmit={submit}
      onScan={(scan) => void takeScan(scan)}
      onClose={onClose}
    >
      <Form.Item name="source" label={t("caseCode")}>
        <Radio.Group
          options={[
            { value: "new", label: t("newSscc") },
            { value: "printed", label: t("ownSscc") },
          ]}
        />
      </Form.Item>
      {source === "printed" ? (
        <Form.Item key="sscc" name="sscc" label={t("sscc")} extra={t("ssccHint")} rules={[{ required: true }]}>
          <Input />
        </Form.Item>
      ) : (
        <Form.Item
          key="prefix"
          name="prefix"
          label={t("prefix")}
          rules={[{ required: true, pattern: /^\d{4,12}$/, message: t("prefixInvalid") }]}
        >
          <Input />
        </Form.Item>
      )}
    </FormDialog>
  );
}

const PREFIX_KEY = "medproof-company-prefix";

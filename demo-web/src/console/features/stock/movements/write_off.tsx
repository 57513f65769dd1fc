import { useMutation } from "@tanstack/react-query";
import { Alert, Button, Checkbox, Form, Input } from "antd";
import type { ReactNode } from "react";
import { api, body } from "../../../api/client.js";
import type { ScannedItem } from "../../../components/scan_list.js";
import { medicineName } from "../../../api/queries.js";
import { ErrorAlert } from "../../../components/error_alert.js";
import { LateChoice, lateQuery, type LateValues } from "../../../components/late_fields.js";
import { COMMON } from "../../../i18n/common.js";
import { useLanguage } from "../../../i18n/language.js";
import { useMessages } from "../../../i18n/messages.js";
import { ActionDialog } from "../../items/action_dialog.js";
import { type Goods, returnedLines, useGoods } from "./goods.js";
import { MESSAGES, WRITE_OFF_REASONS } from "./messages.js";
import { MovementPage, ReasonField, useReasonText } from "./movement_page.js";

/** Writes off stock that is destroyed. */
export function WriteOffPage(): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const goods = useGoods("write-off", { keepsSerials: true });
  const language = useLanguage();
  const part = useMutation({
    mutationFn: (code: string) => body(api.GET("/v1/items", { params: { query: { code } } })),
    // The pack leaves the list, so that it cannot be written off whole by mistake.
    onSuccess: (_, code) => goods.list.remove([code]),
    meta: { skipReload: true },
  });
  const reasonText = useReasonText(WRITE_OFF_REASONS);
  const fields = ({ hasCounted, items }: { hasCounted: boolean; items: readonly ScannedItem[] }): ReactNode => (
    <>
      <Alert className="spaced" type="warning" showIcon title={t("writeOffWarning")} />
      <UsableWarning count={items.filter(({ verdict }) => verdict?.overall === "ok").length} />
      <DoubtfulQuestion count={items.filter((item) => isDoubtful(item, goods)).length} />
      <ReasonField reasons={WRITE_OFF_REASONS} />
      {hasCounted && (
        <Form.Item name="note" label={common("note")} extra={t("noteHint")}>
          <Input maxLength={150} />
        </Form.Item>
      )}
      {items.length === 0 && <LateChoice />}
    </>
  );
  return (
    <MovementPage<{ reason: number; note?: string } & LateValues>
      kind="writeOff"
      goods={goods}
      columns={[{ title: t("extent"), render: (item) => <PackExtent item={item} onPart={part.mutate} /> }]}
      fields={fields}
      sendCounted={({ reason, note, ...late }, location, lines) =>
        api.POST("/v1/stock/write-off", {
          params: { query: lateQuery(late) },
          body: { location, lines, reason: [reasonText(reason), note?.trim()].filter(Boolean).join(": ") },
        })
      }
      sendPacks={({ reason }, codes) =>
        body(api.POST("/v1/packs/destroy", { params: { query: { reason: String(reason) } }, body: codes }))
      }
    >
      <ErrorAlert error={part.error} />
      {part.data && (
        <ActionDialog
          allowed={{ action: "write-off-partly" }}
          item={part.data}
          code={part.variables}
          name={part.data.batch ? medicineName(part.data.batch, language) : ""}
          onClose={part.reset}
        />
      )}
    </MovementPage>
  );
}

/** Returns true for a code that may be a copy. Writing it off would mark the genuine pack as destroyed. */
function isDoubtful(item: ScannedItem, { sources }: Goods): boolean {
  const reasons = item.verdict?.reasons ?? [];
  const isUnexpected = reasons.includes("state.dispensed-pack") && returnedLines(item, sources).length === 0;
  return isUnexpected || reasons.some((reason) => reason.startsWith("agreement."));
}

function DoubtfulQuestion({ count }: { count: number }): ReactNode {
  const t = useMessages(MESSAGES);
  const validator = (_: unknown, isChecked?: boolean): Promise<void> =>
    isChecked ? Promise.resolve() : Promise.reject(new Error(t("doubtfulRequired")));
  return (
    count > 0 && (
      <>
        <Alert
          className="spaced"
          type="error"
          showIcon
          title={t("doubtful", { count })}
          description={t("doubtfulDetail")}
        />
        <Form.Item name="isGenuine" valuePropName="checked" rules={[{ validator }]}>
          <Checkbox>{t("doubtfulChecked")}</Checkbox>
        </Form.Item>
      </>
    )
  );
}

/** Warns of packs that are neither expired nor blocked, because a good pack can slip in among them. */
function UsableWarning({ count }: { count: number }): ReactNode {
  const t = useMessages(MESSAGES);
  return count > 0 && <Alert className="spaced" type="error" showIcon title={t("stillUsable", { count })} />;
}

/** Says that a scan writes off the whole pack, and offers to write off only a part. */
function PackExtent({
  item: { code, verdict },
  onPart,
}: {
  item: ScannedItem;
  onPart: (code: string) => void;
}): ReactNode {
  const t = useMessages(MESSAGES);
  return (
    <>
      {t("all")}{" "}
      {(verdict?.axes.quantity_left ?? 0) > 1 && (
        <Button size="small" onClick={() => onPart(code)}>
          {t("onlyPart")}
        </Button>
      )}
    </>
  );
}

import { Alert, Checkbox, Form, Input } from "antd";
import type { ReactNode } from "react";
import { api, body } from "../../../api/client.js";
import type { ScannedItem } from "../../../components/scan_list.js";
import { COMMON } from "../../../i18n/common.js";
import { useMessages } from "../../../i18n/messages.js";
import { useGoods } from "./goods.js";
import { MESSAGES, WRITE_OFF_REASONS } from "./messages.js";
import { MovementPage, ReasonField, useReasonText } from "./movement_page.js";

/** Writes off stock that is destroyed. */
export function WriteOffPage(): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const goods = useGoods("write-off");
  const reasonText = useReasonText(WRITE_OFF_REASONS);
  const fields = ({ hasCounted, items }: { hasCounted: boolean; items: readonly ScannedItem[] }): ReactNode => (
    <>
      <Alert className="spaced" type="warning" showIcon title={t("writeOffWarning")} />
      <UsableWarning count={items.filter(({ verdict }) => verdict?.overall === "ok").length} />
      <DoubtfulQuestion count={items.filter(isDoubtful).length} />
      <ReasonField reasons={WRITE_OFF_REASONS} />
      {hasCounted && (
        <Form.Item name="note" label={common("note")} extra={t("noteHint")}>
          <Input maxLength={150} />
        </Form.Item>
      )}
    </>
  );
  return (
    <MovementPage<{ reason: number; note?: string }>
      kind="writeOff"
      goods={goods}
      fields={fields}
      sendCounted={({ reason, note }, location, lines) =>
        api.POST("/v1/stock/write-off", {
          body: { location, lines, reason: [reasonText(reason), note?.trim()].filter(Boolean).join(": ") },
        })
      }
      sendPacks={({ reason }, codes) =>
        body(api.POST("/v1/packs/destroy", { params: { query: { reason: String(reason) } }, body: codes }))
      }
    />
  );
}

/** Returns true for a code that may be a copy. Writing it off would mark the genuine pack as destroyed. */
const isDoubtful = ({ verdict }: ScannedItem): boolean =>
  verdict?.reasons.some((reason) => reason === "state.dispensed-pack" || reason.startsWith("agreement.")) ?? false;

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

import { useQuery } from "@tanstack/react-query";
import { Flex, Modal } from "antd";
import { type ReactNode, useRef, useState } from "react";
import { api, body } from "../../api/client.js";
import type { Override } from "../../api/override.js";
import { useMemberNames } from "../../api/queries.js";
import { InputError, Loaded } from "../../components/error_alert.js";
import { FormDialog } from "../../components/form_dialog.js";
import { acceptedCodes, actOnItems, type ItemOutcome, ItemOutcomes } from "../../components/item_outcomes.js";
import { ScanList, useScanList } from "../../components/scan_list.js";
import { useMessages } from "../../i18n/messages.js";
import { parseCode } from "../../scanner/codes.js";
import { recordStep, type Step } from "../orders/api.js";
import { readDocument } from "../orders/documents.js";
import { MESSAGES } from "./messages.js";

/** Takes back the scanned items of a shipment, or else all that its despatch advice lists, and tells the recipient. */
export function CancelShipmentDialog({ advice, onClose }: { advice: Step; onClose: () => void }): ReactNode {
  const t = useMessages(MESSAGES);
  const memberName = useMemberNames();
  const list = useScanList(`ship-cancel-${advice.trade}`, { isLookup: true, isPaused: true });
  const shipped = useQuery({
    queryKey: ["shipped-items", advice.trade],
    queryFn: () => parseItems(readDocument(advice).codes),
    staleTime: "static",
  });
  // Kept across attempts, so that a retry only tells the recipient.
  const outcomes = useRef<ItemOutcome[]>(undefined);
  const [result, setResult] = useState<ItemOutcome[]>();
  const cancel = async (_values: object, override?: Override): Promise<void> => {
    const items = list.items.length > 0 ? list.ordered : (shipped.data ?? []);
    if (items.length === 0) throw new InputError(t("scanToCancel"));
    outcomes.current ??= await actOnItems(items, (codes) => body(api.POST("/v1/packs/ship-cancel", { body: codes })));
    const withdrawn = acceptedCodes(outcomes.current).length;
    if (withdrawn > 0)
      await recordStep(
        { step: "discrepancy", counterparty: advice.counterparty, follows: advice.trade, document: { withdrawn } },
        undefined,
        override,
      );
  };
  const close = (): void => {
    list.clear();
    if (outcomes.current) setResult(outcomes.current);
    else onClose();
  };
  if (result) {
    return (
      <Modal
        open
        width={WIDTH}
        title={t("cancelShipment")}
        okText={t("done")}
        onOk={onClose}
        onCancel={onClose}
        footer={(_, { OkBtn }) => <OkBtn />}
      >
        <ItemOutcomes outcomes={result} />
      </Modal>
    );
  }
  return (
    <FormDialog
      title={t("cancelTitle", { name: memberName(advice.counterparty) })}
      submitLabel={t("cancelShipment")}
      isDangerous
      width={WIDTH}
      onSubmit={cancel}
      onScan={list.add}
      onClose={close}
    >
      <Flex vertical className="spaced">
        <Loaded query={shipped}>
          {({ length }) => (
            <p>
              {length > 0 ? t("cancelAll", { count: length }) : t("scanToCancel")} {t("cancelHint")}
            </p>
          )}
        </Loaded>
        <ScanList list={list} isGuarded={false} />
      </Flex>
    </FormDialog>
  );
}

async function parseItems(codes: string[]): Promise<Pick<ItemOutcome, "code" | "reading">[]> {
  const parsed = await Promise.all(codes.map(async (code) => ({ code, reading: (await parseCode(code)).readings[0] })));
  return parsed.flatMap(({ code, reading }) => (reading ? [{ code, reading }] : []));
}

const WIDTH = 820;

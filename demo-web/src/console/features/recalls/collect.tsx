// Quarantines or returns the packs of a recall by scanning them.

import { useMutation, useQueries } from "@tanstack/react-query";
import { Alert, Button, Card, Checkbox, Flex, Form } from "antd";
import { type ReactNode, useState } from "react";
import { useSearchParams } from "react-router";
import { api, body, type Schema } from "../../api/client.js";
import { useMedicineNames } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { StatusTag, type Tone } from "../../components/display.js";
import { ErrorAlert } from "../../components/error_alert.js";
import { MemberSelect } from "../../components/fields.js";
import { FormDialog } from "../../components/form_dialog.js";
import { acceptedCodes, actOnItems, type ItemOutcome, ItemOutcomes } from "../../components/item_outcomes.js";
import { Page } from "../../components/page.js";
import { ScanList, type ScannedItem, useScanList } from "../../components/scan_list.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { type Recall, type Scope, scopeOf, useRecall } from "./api.js";
import { scopeName } from "./labels.js";
import { MESSAGES } from "./messages.js";

type Send = (codes: string[]) => Promise<Schema<"PacksDone">>;
type Match = "matches" | "mixed" | "differs" | "unchecked";

/** Puts scanned packs of a recall into quarantine. */
export const QuarantineRecalled = (): ReactNode => <Collect task="quarantine" />;

/** Returns scanned packs of a recall to a supplier. */
export const ReturnRecalled = (): ReactNode => <Collect task="return" />;

function Collect({ task }: { task: "quarantine" | "return" }): ReactNode {
  const t = useMessages(MESSAGES);
  const [params] = useSearchParams();
  const scope = scopeOf(params.get("product") ?? "", params.get("lot"));
  const [recall, nameOf] = [useRecall(scope), useMedicineNames([scope.product])];
  const path = paths.recall(scope.product, scope.lot);
  const list = useScanList(`${task} ${path}`, { isLookup: true });
  const [outcomes, setOutcomes] = useState<ItemOutcome[]>([]);
  const [isReturning, setIsReturning] = useState(false);
  const matchOf = useMatches(recall.data, list.items);
  const withMatch = (wanted: Match): ScannedItem[] => list.ordered.filter((item) => matchOf(item) === wanted);
  const [items, others] = [withMatch("matches"), withMatch("differs")];
  const act = async (send: Send): Promise<void> => {
    const results = await actOnItems(items, send);
    list.remove(acceptedCodes(results));
    setOutcomes(results);
  };
  const quarantine = useMutation({
    mutationFn: () =>
      act((codes) =>
        body(api.POST("/v1/packs/quarantine", { params: { query: { reason: RECALL_EXPECTED } }, body: codes })),
      ),
  });
  const title = t(`${task}Packs`);
  return (
    <Page title={title} parent={{ path, label: scopeName(t, nameOf(scope.product), scope) }}>
      <ErrorAlert error={recall.error} onRetry={() => void recall.refetch()} />
      <Card size="small">
        <Flex vertical gap="middle">
          <ScanList
            list={list}
            columns={[
              {
                title: t("inRecall"),
                render: (item) => <StatusTag tone={TONES[matchOf(item)]}>{t(matchOf(item))}</StatusTag>,
              },
            ]}
          />
          {others.length > 0 && <Alert type="warning" showIcon title={t("leftOut", { count: others.length })} />}
          {withMatch("mixed").length > 0 && <Alert type="warning" showIcon title={t("caseWarning")} />}
          <ErrorAlert error={quarantine.error} />
          <Flex justify="end">
            <Button
              type="primary"
              disabled={items.length === 0}
              loading={quarantine.isPending}
              onClick={() => (task === "return" ? setIsReturning(true) : quarantine.mutate())}
            >
              {t(`${task}Count`, { count: items.length })}
            </Button>
          </Flex>
        </Flex>
      </Card>
      {outcomes.length > 0 && (
        <Card size="small">
          <ItemOutcomes outcomes={outcomes} title={title} />
        </Card>
      )}
      {isReturning && recall.data && (
        <ReturnDialog recall={recall.data} count={items.length} act={act} onClose={() => setIsReturning(false)} />
      )}
    </Page>
  );
}

/** Returns a function that compares a scanned item with the recall. */
function useMatches(recall: Recall | undefined, items: readonly ScannedItem[]): (item: ScannedItem) => Match {
  const cases = items.filter(({ reading }) => reading.sscc !== null);
  const results = useQueries({
    queries: cases.map(({ code }) => ({
      queryKey: ["case-contents", code],
      queryFn: () => body(api.GET("/v1/items", { params: { query: { code } } })),
    })),
  });
  return (item) => {
    if (!recall) return "unchecked";
    return item.reading.sscc === null
      ? comparePack(recall, item)
      : compareCase(recall.scope, results[cases.indexOf(item)]?.data?.contents?.batches);
  };
}

function compareCase(scope: Scope, batches: Required<Scope>[] | undefined): Match {
  if (!batches) return "unchecked";
  const { length } = batches.filter(({ product, lot }) => product === scope.product && lot === (scope.lot ?? lot));
  return length === 0 ? "differs" : length === batches.length ? "matches" : "mixed";
}

/** The ledger knows the batch where the code does not state it. */
function comparePack({ scope, medicine }: Recall, { reading, verdict }: ScannedItem): Match {
  if (![scope.product, ...medicine.aliases].includes(reading.products[0] ?? "")) return "differs";
  if (scope.lot === undefined) return "matches";
  const lots = [verdict?.axes.lot_ledger, reading.lot].filter(Boolean);
  if (lots.length === 0) return "unchecked";
  return lots.includes(scope.lot) ? "matches" : "differs";
}

interface ReturnValues {
  supplier?: number;
  isOutside?: boolean;
}

function ReturnDialog({
  recall,
  count,
  act,
  onClose,
}: {
  recall: Recall;
  count: number;
  act: (send: Send) => Promise<void>;
  onClose: () => void;
}): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const user = useUser();
  const [form] = Form.useForm<ReturnValues>();
  const hasNoMember = Form.useWatch("isOutside", form);
  const isRecorded = (recall.batch ? recall.batch.issuer : recall.medicine.owner) === null;
  const submit = ({ supplier, isOutside }: ReturnValues): Promise<void> =>
    act((codes) =>
      body(
        isOutside
          ? api.POST("/v1/packs/return-outside", { params: { query: { reason: RETURN_FOR_RECALL } }, body: codes })
          : api.POST("/v1/packs/return", {
              params: { query: { reason: RETURN_FOR_RECALL, consignee: String(supplier) } },
              body: codes,
            }),
      ),
    );
  const isSupplier = ({ member, roles }: Schema<"Member">): boolean =>
    member !== user.member && (roles.includes("manufacturer") || roles.includes("wholesaler"));
  return (
    <FormDialog
      form={form}
      title={t("returnPacks")}
      submitLabel={t("returnCount", { count })}
      onSubmit={submit}
      onClose={onClose}
    >
      <p>{t("returnDetail")}</p>
      {isRecorded && (
        <Form.Item name="isOutside" valuePropName="checked">
          <Checkbox>{t("isOutside")}</Checkbox>
        </Form.Item>
      )}
      {!hasNoMember && (
        <Form.Item name="supplier" label={common("supplier")} rules={[{ required: true }]}>
          <MemberSelect filter={isSupplier} />
        </Form.Item>
      )}
    </FormDialog>
  );
}

const TONES: Record<Match, Tone> = { matches: "info", mixed: "warning", differs: "neutral", unchecked: "warning" };

/** The reasons for a hold and for a return, as numbered in docs/events.md. */
const [RECALL_EXPECTED, RETURN_FOR_RECALL] = ["5", "2"];

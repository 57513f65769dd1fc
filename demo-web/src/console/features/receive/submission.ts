// Receives a confirmed delivery. Its request has a fixed idempotency key, so it can be repeated.

import { useIsMutating, useMutation } from "@tanstack/react-query";
import { api, body, hasQuarantined, Refusal, type Schema } from "../../api/client.js";
import { objectionsOf, type Override, overrideHeaders } from "../../api/override.js";
import { actOnItems } from "../../components/item_outcomes.js";
import { parseCode } from "../../scanner/codes.js";
import { playSound } from "../../scanner/sounds.js";
import type { Report } from "../orders/dialogs.js";
import type { ReportedItem } from "../orders/documents.js";
import type { CheckedLine } from "./check.js";
import type { Despatch } from "./despatches.js";
import { type Draft, toDeliveryLines, useDraft } from "./draft.js";
import type { LateValues } from "../../components/late_fields.js";

/** A delivery as the user confirmed it, and how far it has got. */
export interface Submission {
  key: string;
  papers: Omit<Schema<"NewDelivery">, "lines">;
  accepted: CheckedLine[];
  rejected: CheckedLine[];
  despatches: Despatch[];
  /** The contracts' objections to this delivery that the user has overridden. */
  override?: Override | undefined;
  late?: LateValues;
  /** Set once the node has received the delivery. */
  isReceived?: boolean;
  receipt?: Schema<"GoodsReceipt">;
  /** Set if the node warned that a contract quarantined packs. */
  hasContractQuarantine?: boolean;
  isReported?: boolean;
  isQuarantined?: boolean;
}

/** The state of sending the draft's submission. */
export interface Receiving {
  isSending: boolean;
  error: unknown;
  send: (submission: Submission) => void;
  reset: () => void;
}

/** Sends submissions and stores their progress in the draft. After a final refusal that is not a contract's, the draft can be edited again. */
export function useReceiving(): Receiving {
  const [current, update] = useDraft();
  const mutation = useMutation({
    mutationKey: ["receive"],
    mutationFn: async (begun: Submission) => {
      update((draft) => ({ ...draft, submission: begun }));
      const submission = { ...begun, ...(await receive(begun, current)), isReceived: true };
      update((draft) => (draft.submission?.key === begun.key ? { ...draft, submission } : draft));
    },
    onError: (error) => {
      playSound("refusal");
      if (error instanceof Refusal && error.isFinal && objectionsOf(error).length === 0)
        update((draft) => (draft.submission?.isReceived ? draft : { ...draft, submission: undefined }));
    },
  });
  // The request outlives the page, so a page that is opened meanwhile must see it too.
  const isSending = useIsMutating({ mutationKey: ["receive"] }) > 0;
  return { isSending, error: mutation.error, send: mutation.mutate, reset: mutation.reset };
}

/** Sends the whole delivery in one request. The node receives the goods, raises the alerts and tells the senders. */
async function receive(
  { key, papers, accepted, rejected, despatches, override, late = {} }: Submission,
  draft: Draft,
): Promise<Partial<Submission>> {
  const lines = toDeliveryLines(
    accepted.map(({ line }) => line),
    draft,
  );
  const refused = rejected.filter(({ finding }) => finding !== "doubtful").map(({ line }) => line.code);
  const delivery = { ...papers, lines, refused, advices: despatches.map(({ advice }) => advice) };
  const pending = api.POST("/v1/goods-in", {
    params: { query: late, header: { "Idempotency-Key": key } },
    headers: overrideHeaders(override),
    body: delivery,
  });
  return { receipt: await body(pending), hasContractQuarantine: hasQuarantined((await pending).response) };
}

/** Converts lines to the items of an action on packs. */
export async function toItems(lines: CheckedLine[]): Promise<Parameters<typeof actOnItems>[0]> {
  const parsed = await Promise.all(
    lines.map(async ({ line: { code } }) =>
      (await parseCode(code)).readings.slice(0, 1).map((reading) => ({ code, reading })),
    ),
  );
  return parsed.flat();
}

/** The differences from one despatch, in the form of a discrepancy step's document. */
export interface Findings extends Pick<Despatch, "advised" | "arrived" | "missing"> {
  over: ReportedItem[];
  misaligned: ReportedItem[];
}

/** Returns the unsent report for each despatch that differs. With several senders, nobody knows who sent an unannounced item. */
export function toReports({
  despatches,
  rejected,
  isReceived,
  isReported,
}: Submission): (Report & { findings: Findings })[] {
  if (!isReceived || isReported) return [];
  const describe = ({ line: { reading }, difference }: CheckedLine): ReportedItem => ({
    product: reading.products[0],
    serial: reading.serial ?? undefined,
    sscc: reading.sscc ?? undefined,
    lot: difference?.lot ?? reading.lot ?? undefined,
    ...(difference?.lot_printed !== undefined && {
      lot_printed: difference.lot_printed,
      expiry_printed: difference.expiry_printed,
    }),
  });
  return despatches.flatMap(({ advice, sender, advised, arrived, missing }) => {
    const own = rejected.filter(
      (line) => line.advice === advice || (line.advice === undefined && despatches.length === 1),
    );
    const [misaligned = [], over = []] = [true, false].map((isMismatched) =>
      own.filter(({ finding }) => (finding === "mismatched") === isMismatched).map(describe),
    );
    return missing.length + own.length > 0
      ? [{ counterparty: sender, follows: advice, findings: { advised, arrived, missing, over, misaligned } }]
      : [];
  });
}

/** Returns the mismatched packs of the despatches, until they are in quarantine. One inside a received case is in stock. */
export function toQuarantine({ rejected, isReceived, isQuarantined }: Submission): CheckedLine[] {
  return isReceived && !isQuarantined
    ? rejected.filter(({ finding, advice }) => finding === "mismatched" && advice !== undefined)
    : [];
}

/** Returns true while something is left to send, report or quarantine. */
export const hasOpenTasks = (submission: Submission): boolean =>
  !submission.isReceived || toReports(submission).length + toQuarantine(submission).length > 0;

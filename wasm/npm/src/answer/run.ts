// Drives one check through its requests.

import * as argument from "../arguments.js";
import { attempt } from "../error.js";
import { abortable } from "../flow/abortable.js";
import type { Answer } from "../flow/answer.js";
import { asRead, common } from "../flow/outcome.js";
import { exchange } from "../flow/session.js";
import { type Change, CheckRun, type Contents, type Verdict } from "../glue/medproof_wasm.js";
import type { Sessions } from "./shared_session.js";
import type { CheckOptions, RequestOptions, Stored } from "./types.js";

export type Item = Pick<Stored, "scan" | "knownTo"> & Pick<CheckOptions, "facts" | "proof" | "savedProof">;

/** The result for one item. */
export interface Report {
  facts: string;
  change: Change | null;
  evidence: Omit<Answer, "verdict">;
  /** The verdicts for holder, buyer, dispenser and receiver. */
  verdicts: Verdict[];
  mode: RequestOptions["mode"];
}

/** Checks the items. The client's state is saved before any report leaves this function. */
export async function runCheck(
  sessions: Pick<Sessions, "environment" | "run">,
  items: readonly Item[],
  { mode, signal }: RequestOptions,
  onDecided?: (reports: Report[]) => void,
): Promise<{ reports: Report[]; contents: Contents[] }> {
  const { environment } = sessions;
  signal?.throwIfAborted();
  const run = attempt(() => new CheckRun({ items, mode }));
  const checking = sessions.run(async (session) => {
    const open = await abortable(session.client, signal);
    const header = run.needsNodes() ? await abortable(session.checkHeader(), signal) : null;
    const collect = async (): Promise<Report[]> => {
      const reports = attempt(() => run.reports(open.client.inner, argument.milliseconds(environment.now())));
      const state = { stored: await open.save(), resumed: open.resumed, fork: open.client.fork() };
      signal?.throwIfAborted();
      return reports.map(({ finding, attempts, ...report }, index) => {
        const outcome = { ...finding, ...state, attempts: [...(header?.attempts ?? []), ...attempts] };
        const evidence = {
          ...common(outcome, report.verdicts.length > 0),
          historyShown: header?.historyShown ?? false,
          scan: asRead(finding.reading) ?? environment.verifier.parseScan(items[index]?.scan ?? ""),
          code: finding.code,
        };
        return { ...report, evidence, mode };
      });
    };
    let isReported = false;
    const beforeRequests = async (): Promise<void> => {
      if (isReported || !run.isDecided()) return;
      isReported = true;
      onDecided?.(await collect());
    };
    await exchange(environment, open, run, { signal, beforeRequests });
    return { reports: await collect(), contents: run.contents() };
  }, signal);
  return checking.finally(() => {
    run.free();
  });
}

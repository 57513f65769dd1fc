// Requests to the demonstration's node.

import { answered } from "../../shared/pinned.js";
import { once } from "../../shared/once.js";

/** The pack that visitors recall, with the lot that a recall names. */
export interface RecallablePack {
  scan: string;
  product: string;
  lot: string;
}

/** The part of `/demo.json` that the start page uses. */
export interface DemoFile {
  outcomes: Record<string, { scan: string } | undefined>;
  trace_code?: string | null;
  recallable?: RecallablePack | null;
}

/** The node's refusal. Its message is in the user's language. */
export class RefusedError extends Error {}

export const loadDemoFile = once(async () => (await (await answered("demo.json")).json()) as DemoFile);

/** Returns a token for `role`. */
export async function logIn(language: string, role: string): Promise<string> {
  return (await post<{ token: string }>("/demo/login", { role }, { "accept-language": language })).token;
}

/** Records `measures` on the pack's lot, in order and as the regulator. Returns the height of the last block. */
export async function restrict(
  language: string,
  { product, lot }: RecallablePack,
  measures: object[],
): Promise<number> {
  const headers = { "accept-language": language, authorization: `Bearer ${await logIn(language, "regulator")}` };
  let height = 0;
  for (const measure of measures)
    ({ height } = await post<{ height: number }>("/v1/recalls", { product, lot, ...measure }, headers));
  return height;
}

async function post<Result>(path: string, body: object, headers: Record<string, string>): Promise<Result> {
  // Under the page's own policy, `no-referrer`, some browsers send `Origin: null`, which the node refuses.
  const response = await fetch(path, {
    method: "POST",
    referrerPolicy: "same-origin",
    headers: { "content-type": "application/json", ...headers },
    body: JSON.stringify(body),
  });
  if (!response.ok) throw new RefusedError(((await response.json()) as { title: string }).title);
  return (await response.json()) as Result;
}

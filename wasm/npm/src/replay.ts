// Answers requests from the recorded responses of the sample register.

import { decodeBase64 } from "./base64.js";

/** A node's responses at one block, with bodies in Base64. */
export interface Phase {
  nowMs: number;
  responses: Record<string, { status: number; body: string }>;
}

interface Recording {
  pathname: string;
  parameters: [string, string][];
  status: number;
  bytes: Uint8Array<ArrayBuffer>;
}

/** Returns the response whose path and parameters the request has. `alter` may change its bytes. */
export function replay(
  phase: Phase,
  [input, init]: Parameters<typeof fetch>,
  alter?: (bytes: Uint8Array) => void,
): Response {
  // No recording has a proof for every set of codes. This status makes the verifier ask for each one.
  if (init?.body) return new Response(null, { status: 405 });
  const { pathname, searchParams: asked } = new URL(typeof input === "object" && "url" in input ? input.url : input);
  asked.set("language", /^zh\b/i.test(asked.get("language") ?? "") ? "zh" : "en");
  const isAsked = ([name, value]: [string, string]): boolean => bare(asked.get(name) ?? "") === bare(value);
  const response = recordingsOf(phase).find((it) => it.pathname === pathname && it.parameters.every(isAsked));
  if (!response) return new Response(null, { status: 404 });
  const bytes = response.bytes.slice();
  if (response.status === 200) alter?.(bytes);
  return new Response(bytes, { status: response.status });
}

/** Parses the targets and decodes the bodies of a phase, once. */
function recordingsOf(phase: Phase): Recording[] {
  const recordings =
    parsed.get(phase) ??
    Object.entries(phase.responses).map(([target, { status, body }]) => {
      const { pathname, searchParams } = new URL(target, "https://node.example");
      return { pathname, parameters: [...searchParams], status, bytes: decodeBase64(body) };
    });
  parsed.set(phase, recordings);
  return recordings;
}

const parsed = new WeakMap<Phase, Recording[]>();

/** Drops a scanner's symbology identifier and the form of a typed barcode, so that those work too. */
const bare = (code: string): string => code.replace(/^(\]\w\w)?(\(?01\)?0)?/, "");

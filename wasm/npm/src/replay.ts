// Answers requests from the recorded responses of the sample register.

/** A node's responses at one block, with bodies in Base64. */
export interface Phase {
  nowMs: number;
  responses: Record<string, { status: number; body: string }>;
}

/** Returns the response whose path and parameters the request has. `alter` may change its bytes. */
export function replay(
  { responses }: Phase,
  [input, init]: Parameters<typeof fetch>,
  alter?: (bytes: Uint8Array) => void,
): Response {
  // No recording has a proof for every set of codes. This status makes the verifier ask for each one.
  if (init?.body) return new Response(null, { status: 405 });
  const url = new URL(typeof input === "object" && "url" in input ? input.url : input);
  const asked = url.searchParams;
  asked.set("language", /^zh\b/i.test(asked.get("language") ?? "") ? "zh" : "en");
  const [, response] =
    Object.entries(responses).find(([target]) => {
      if (target.split("?")[0] !== url.pathname.slice(1)) return false;
      const isAsked = ([name, value]: [string, string]): boolean => bare(asked.get(name) ?? "") === bare(value);
      return [...new URL(target, url.origin).searchParams].every(isAsked);
    }) ?? [];
  if (!response) return new Response(null, { status: 404 });
  const bytes = decode(response.body);
  if (response.status === 200) alter?.(bytes);
  return new Response(bytes, { status: response.status });
}

/** Decodes Base64. A loop is many times as fast as `Uint8Array.from`. */
function decode(base64: string): Uint8Array<ArrayBuffer> {
  const letters = atob(base64);
  const bytes = new Uint8Array(letters.length);
  for (let index = 0; index < bytes.length; index += 1) bytes[index] = letters.charCodeAt(index);
  return bytes;
}

/** Drops a scanner's symbology identifier and the form of a typed barcode, so that those work too. */
const bare = (code: string): string => code.replace(/^(\]\w\w)?(\(?01\)?0)?/, "");

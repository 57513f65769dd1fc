import { element } from "@medproof/verify/ui/dom.js";
import { pairs } from "@medproof/verify/ui/fields.js";
import type { App } from "../app.js";
import type { Trusted } from "../server.js";

/** Where the trust file came from, and what that means. */
export function trust({ text }: App, { fingerprint, name }: Trusted): HTMLElement[] {
  return [
    element("p", {}, text.trustWhy),
    element("p", {}, text.trustNext),
    // In groups of four, so that two people can compare it aloud.
    pairs([text.register, name], [text.fingerprint, fingerprint.replace(/(.{4})(?=.)/g, "$1 ")]),
  ];
}

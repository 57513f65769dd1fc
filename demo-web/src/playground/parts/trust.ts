import { element } from "@medproof/verify/ui/dom.js";
import { pairs } from "@medproof/verify/ui/fields.js";
import type { App } from "../app.js";
import { type Register, anchorInfo } from "../register.js";

/** Explains where the trust file came from. */
export function trust({ text, verifier }: App, { anchor }: Register): HTMLElement[] {
  const { name, fingerprint } = anchorInfo(verifier, anchor);
  return [
    element("p", {}, text.trustWhy),
    element("p", {}, text.trustNext),
    // In groups of four, so that two people can compare it aloud.
    pairs([text.register, name], [text.fingerprint, fingerprint.replace(/(.{4})(?=.)/g, "$1 ")]),
  ];
}

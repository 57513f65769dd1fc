import * as argument from "../arguments.js";
import type { Source } from "../start.js";
import type { Verifier } from "../verifier.js";
import { Assessor } from "./assessor.js";
import { isChinese, languageTag } from "./locale.js";
import type { ConnectOptions } from "./types.js";

/** The type of `MedProof`. */
export interface EntryPoint {
  /** Loads the verifier and the texts, and checks the settings. It sends no request to a node. */
  connect: (options: ConnectOptions) => Promise<Assessor>;
}

/** @internal */
export async function connect(
  options: ConnectOptions,
  load: (source?: Source) => Promise<Verifier>,
): Promise<Assessor> {
  argument.options(options, "anchor nodes apiKeys language messages wasm storage fetch timeoutMs now");
  const language = languageTag(options.language ?? "en");
  const [verifier, { texts }] = await Promise.all([
    load(options.wasm),
    isChinese(language) ? import("../texts/zh-Hans.js") : import("../texts/en.js"),
  ]);
  return new Assessor({ ...options, verifier, language, messages: { ...texts, ...options.messages } });
}

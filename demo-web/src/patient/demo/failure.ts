import { filled } from "@medproof/verify/ui/language.js";
import { RefusedError } from "./api.js";
import type { DemoWords } from "./words/en.js";

/** Describes a failed request to the user. */
export function describeFailure(words: DemoWords, error: unknown): string {
  return filled(words.failed, { cause: error instanceof RefusedError ? error.message : words.noNode });
}

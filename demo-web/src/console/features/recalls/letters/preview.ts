import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { api, body, Refusal, type Schema } from "../../../api/client.js";
import { useDebounced } from "../../../components/debounce.js";
import { type DraftLine, isBlank, toRequest } from "./draft.js";

/** The node's latest reading of a draft. */
export interface LivePreview {
  /** The part of the letter that decides what it covers. */
  request: Schema<"NewRecallLetter"> & { lines: Schema<"NewLetterLine">[] };
  /** The reading of each line, by its key. While `state` is `checking`, it lacks the newest changes. */
  lines: ReadonlyMap<string, Schema<"LetterLinePreview"> | undefined>;
  /** Missing unless the reading is complete and current. */
  patients: Schema<"RecipientTotals"> | undefined;
  state: "empty" | "checking" | "failed" | "unsettled" | "ready";
  error: unknown;
  /** The key of the line that `error` is about. */
  errorKey: string | undefined;
  retry: () => void;
}

/** Previews a draft after each change. */
export function usePreview(
  head: Pick<Schema<"NewRecallLetter">, "kind" | "date" | "issuer">,
  draft: DraftLine[],
): LivePreview {
  const filled = draft.filter((line) => !isBlank(line));
  const keys = filled.map(({ key }) => key);
  const request = { ...head, lines: filled.map(toRequest) };
  const input = JSON.stringify([request, keys]);
  const settled = useDebounced(input, DEBOUNCE_MS);
  const { data, error, isPlaceholderData, refetch } = useQuery({
    queryKey: ["letter-preview", input],
    queryFn: async () => ({ keys, ...(await body(api.POST("/v1/recalls/preview", { body: request }))) }),
    enabled: settled === input && keys.length > 0,
    placeholderData: keepPreviousData,
    gcTime: 0,
  });
  const lines = new Map(data?.keys.map((key, index) => [key, keys.includes(key) ? data.lines[index] : undefined]));
  const findState = (): LivePreview["state"] => {
    if (keys.length === 0) return "empty";
    if (error) return "failed";
    if (!data || isPlaceholderData) return "checking";
    return data.is_ready ? "ready" : "unsettled";
  };
  const state = findState();
  return {
    request,
    lines,
    patients: (state === "ready" && data?.patients) || undefined,
    state,
    error,
    errorKey: error instanceof Refusal ? keys[error.told.item ?? -1] : undefined,
    retry: () => void refetch(),
  };
}

const DEBOUNCE_MS = 400;

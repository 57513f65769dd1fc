import { api, body, type Schema } from "../../api/client.js";
import { uploadFile } from "../../api/files.js";
import { type Override, overrideHeaders } from "../../api/override.js";

/** An error or warning about a list. The API's description leaves its type open. */
export interface RowProblem {
  type: string;
  row?: number | null;
  title: string;
  detail?: string;
  next?: string;
  /** The contract that refused the row. */
  contract?: number;
}

/** A preview, with the list split into requests. */
export interface Preview extends Schema<"ListPreviewWithColumns"> {
  question?: RowProblem;
  refused: RowProblem[];
  notes: RowProblem[];
  parts: Schema<"ListPart">[];
  /** The answer with which it was made. */
  goods: Choices["goods"];
}

/** The user's choices of how to read a file. */
export interface Choices {
  /** `FIELD=NUMBER` for each column that the user changed. A later choice of a field replaces an earlier one. */
  columns: string[];
  headingRow?: number | undefined;
  /** The order in which to read ambiguous dates. */
  dates?: string | undefined;
  /** Whose goods the new medicines are. */
  goods?: "outside" | "own" | undefined;
  /** Whether the goods are opening stock, or else purchases. */
  opening?: boolean;
  /** The supplier whose saved choices apply as well. */
  supplier?: string | undefined;
}

/** The numbers of registered items, and the rows that were skipped. */
export interface ImportResult extends Schema<"Registered"> {
  stock: number;
  cases: number;
  problems: RowProblem[];
}

/** The most rows and problems that the node lists. */
export const MAX_ROWS = 1_000;

/** Asks the node what importing `file` would do. */
export async function loadPreview(
  file: File,
  { columns, headingRow, dates, supplier, goods, opening }: Choices,
): Promise<Preview> {
  const query = new URLSearchParams({
    parts: "true",
    ask: "true",
    most: String(MAX_ROWS),
    columns: columns.join("\n"),
  });
  for (const [name, value] of Object.entries({ "heading-row": headingRow, dates, supplier, goods, opening }))
    if (value !== undefined) query.set(name, String(value));
  return { ...(await uploadFile<Preview>(`/v1/import/preview?${query}`, file)), goods };
}

/** Imports a previewed list part by part, and reports the percentage that is done. */
export async function importList(
  { parts, refused, goods, stock }: Preview,
  onProgress: (percent: number) => void,
  override?: Override,
): Promise<ImportResult> {
  const result = { products: 0, lots: 0, packs: 0, stock: 0, cases: 0 };
  const problems = [...refused];
  for (const [index, part] of parts.entries()) {
    onProgress(Math.round((100 * index) / parts.length));
    const answer = await body(
      api.POST("/v1/import", {
        params: { query: { proceed: "true", opening: String(stock.is_opening), ...(goods && { goods }) } },
        headers: overrideHeaders(override),
        body: part,
      }),
    );
    for (const kind of ["products", "lots", "packs"] as const) result[kind] += answer.done[kind];
    result.stock += answer.stock.packs;
    result.cases += answer.cases.new;
    problems.push(...([...answer.refused, ...answer.failed] as RowProblem[]));
  }
  // The node repeats some of the preview's problems.
  return {
    ...result,
    problems: [...new Map(problems.map((problem) => [[problem.row, problem.type].join(), problem])).values()],
  };
}

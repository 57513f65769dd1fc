import { api, body, type Schema } from "../../api/client.js";
import { uploadFile } from "../../api/files.js";

/** An error or warning about a list. The API's description leaves its type open. */
export interface RowProblem {
  type: string;
  row?: number | null;
  title: string;
  detail?: string;
  next?: string;
}

/** A preview, with the list split into requests. */
export interface Preview extends Schema<"ListPreviewWithStock"> {
  refused: RowProblem[];
  notes: RowProblem[];
  parts: Schema<"ListPart">[];
}

/** The numbers of registered items, and the rows that were skipped. */
export interface ImportResult extends Schema<"Registered"> {
  stock: number;
  cases: number;
  problems: RowProblem[];
}

/** The most rows and problems that the node lists. */
export const MAX_ROWS = 1_000;

/** Asks the node what importing `file` would do. `dates` is the order in which to read ambiguous dates. */
export const loadPreview = (file: File, dates: string | undefined): Promise<Preview> =>
  uploadFile(`/v1/import/preview?parts=true&most=${MAX_ROWS}${dates ? `&dates=${dates}` : ""}`, file);

/** Imports a previewed list part by part, and reports the percentage that is done. */
export async function importList({ parts, refused }: Preview, onProgress: (percent: number) => void): Promise<ImportResult> {
  const result = { products: 0, lots: 0, packs: 0, stock: 0, cases: 0 };
  const problems = [...refused];
  for (const [index, part] of parts.entries()) {
    onProgress(Math.round((100 * index) / parts.length));
    const answer = await body(api.POST("/v1/import", { params: { query: { proceed: "true" } }, body: part }));
    for (const kind of ["products", "lots", "packs"] as const) result[kind] += answer.done[kind];
    result.stock += answer.stock.packs;
    result.cases += answer.cases.new;
    problems.push(...([...answer.refused, ...answer.failed] as RowProblem[]));
  }
  // The node repeats some of the preview's problems.
  return { ...result, problems: [...new Map(problems.map((problem) => [[problem.row, problem.type].join(), problem])).values()] };
}

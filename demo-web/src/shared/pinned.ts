import type { Catalogue } from "@medproof/verify/explain";
import files from "medproof:files";
import { catalogueOf } from "@medproof/verify/ui/language.js";

/** The sentences in the language of a BCP 47 tag, if they are the very ones that this script was built with. */
export async function catalogue(language: string): Promise<Catalogue> {
  const file = (await (await pinned(files[catalogueOf(language)])).json()) as Catalogue | [string[], string[], string[], string[], string[]];
  if (!Array.isArray(file)) return file;
  // The patient page's build stores one array per field.
  const [codes, title, detail, next, severity] = file;
  return Object.fromEntries(codes.map((code, row) => [code, { title: title[row], detail: detail[row], next: next[row], severity: severity[row] }])) as Catalogue;
}

/** A file, if it is the very one that this script was built with. */
export function pinned({ url, integrity }: { url: string; integrity: string }): Promise<Response> {
  return answered(url, { integrity });
}

/** An answer of this page's own server. */
export async function answered(address: string | URL, more: RequestInit = {}): Promise<Response> {
  const response = await fetch(new URL(address, document.baseURI), { credentials: "omit", ...more });
  if (!response.ok) throw new Error(`${response.url}: ${response.status}`);
  return response;
}

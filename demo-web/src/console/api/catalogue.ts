import type { Catalogue } from "@medproof/verify/explain";
import { useQuery, type UseQueryResult } from "@tanstack/react-query";
import files from "medproof:node-messages";
import { catalogue as verifierCatalogue, pinned } from "../../shared/pinned.js";
import { type Language, useLanguage } from "../i18n/language.js";

async function fetchCatalogue(language: Language): Promise<Catalogue> {
  const [verifier, node] = await Promise.all([verifierCatalogue(language), pinned(files[language])]);
  return { ...verifier, ...((await node.json()) as Catalogue) };
}

const options = (language: Language) => ({
  queryKey: ["catalogue", language],
  queryFn: () => fetchCatalogue(language),
  staleTime: "static" as const,
  gcTime: Infinity,
});

/** Queries the verifier's and the node's messages in the user's language. */
export const useCatalogueQuery = (): UseQueryResult<Catalogue> => useQuery(options(useLanguage()));

/** Returns those messages, once they have loaded. */
export const useCatalogue = (): Catalogue | undefined => useCatalogueQuery().data;

// The query cache, and the queries that many features share.

import { MutationCache, QueryClient, useQuery, type UseQueryResult } from "@tanstack/react-query";
import { printable } from "@medproof/verify/ui/printable.js";
import { type Language, useLanguage } from "../i18n/language.js";
import { translate } from "../i18n/messages.js";
import { api, body, type Schema } from "./client.js";

/** The cache. Every mutation reloads the queries on screen, unless it sets `meta: { skipReload: true }`. */
export const queryClient: QueryClient = new QueryClient({
  // The node is on the local network, so the browser's opinion of being offline does not matter.
  defaultOptions: {
    queries: { retry: false, networkMode: "always", refetchOnWindowFocus: false },
    mutations: { networkMode: "always" },
  },
  mutationCache: new MutationCache({
    onSettled: (_data, _error, _variables, _result, mutation) => {
      if (!mutation.meta?.["skipReload"]) void queryClient.invalidateQueries();
    },
  }),
});

/** Removes the scheme from a product code, as it is printed on a pack. */
export const productCode = (product: string): string => product.replace(/^\d+:/, "");

/** Returns the name of a member or medicine in `language`, or in the other language if that is missing. */
export function localName(
  { name_en: english, name_zh: chinese }: { name_en?: string | null; name_zh?: string | null },
  language: Language,
): string {
  return printable((language === "en" ? english || chinese : chinese || english) ?? "");
}

/** Returns a contract's text in `language`. */
export const localText = ({ en, zh }: Schema<"BilingualText">, language: Language): string =>
  localName({ name_en: en, name_zh: zh }, language);

/** Returns a medicine's name and strength, or its code if it has no name. */
export function medicineName(
  { info, product }: Pick<Schema<"Medicine">, "info" | "product">,
  language: Language,
): string {
  return (info && printable(`${localName(info, language)} ${info.strength}`.trim())) || productCode(product);
}

/** Loads medicines by product code, without their batches. */
export async function loadMedicines(products: Iterable<string>): Promise<Map<string, Schema<"Medicine">>> {
  // Partners' documents may contain anything in place of a product code.
  const codes = [...new Set(products)].filter((product) => /^\d+:[\w.-]{1,40}$/.test(product));
  const requests = [];
  for (let start = 0; start < codes.length; start += MAX_CODES) {
    requests.push(
      body(api.GET("/v1/medicines", { params: { query: { codes: codes.slice(start, start + MAX_CODES).join(",") } } })),
    );
  }
  return new Map(
    (await Promise.all(requests)).flatMap(({ medicines }) => medicines).map((medicine) => [medicine.product, medicine]),
  );
}

/** Loads a medicine with its history and the actions that the user may take. */
export const loadMedicineDetails = (product: string): Promise<Schema<"MedicineOverview">> =>
  body(api.GET("/v1/medicines/details", { params: { query: { product } } }));

/** Returns the given products' medicines, once they have loaded. */
export function useMedicines(products: Iterable<string>): Map<string, Schema<"Medicine">> | undefined {
  const codes = [...new Set(products)].toSorted();
  const { data } = useQuery({
    queryKey: ["medicine-names", codes],
    queryFn: () => loadMedicines(codes),
    placeholderData: (previous) => previous,
    staleTime: STALE_MS,
  });
  return data;
}

/** Returns a function that names the given products. It returns the code until the names have loaded. */
export function useMedicineNames(products: Iterable<string>): (product: string) => string {
  const language = useLanguage();
  const data = useMedicines(products);
  return (product) => {
    const medicine = data?.get(product);
    return medicine ? medicineName(medicine, language) : productCode(product);
  };
}

/** Queries all members. */
export function useMembers(): UseQueryResult<Schema<"Member">[]> {
  return useQuery({
    queryKey: ["members"],
    queryFn: async () => (await body(api.GET("/v1/members"))).members,
    staleTime: STALE_MS,
  });
}

/** Loads the batches of which packs with serials are on their way to the member. */
export function useInTransit(): UseQueryResult<Schema<"OwnStockRow">[]> {
  return useQuery({
    queryKey: ["stock", "in-transit"],
    queryFn: () => body(api.GET("/v1/stock", { params: { query: { current: "true" } } })),
    select: ({ stock }) => stock.filter(({ standing, packs }) => standing === "in-transit" && packs > 0),
  });
}

/** Returns a function that names members by their number. */
export function useMemberNames(): (member: number) => string {
  const language = useLanguage();
  const { data } = useMembers();
  return (number) => {
    const member = data?.find(({ member }) => member === number);
    if (!member && number === 0) return translate(["Outside the network", "非成员单位"], language);
    return (member && localName(member, language)) || `#${number}`;
  };
}

/** Queries the wards of the user's organisation. */
export function useWards(): UseQueryResult<Schema<"Ward">[]> {
  return useQuery({
    queryKey: ["wards"],
    queryFn: async () => (await body(api.GET("/v1/wards"))).wards,
    staleTime: STALE_MS,
  });
}

/** Queries the pharmacy settings of the user's organisation. */
export function useSettings(): UseQueryResult<Schema<"PharmacySettings">> {
  return useQuery({ queryKey: ["pharmacy-settings"], queryFn: () => body(api.GET("/v1/settings")) });
}

const MAX_CODES = 100;
const STALE_MS = 60_000;

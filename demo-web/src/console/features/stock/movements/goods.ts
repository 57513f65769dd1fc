// The goods of one move, write-off, return or hold, however they were scanned or chosen.

import type { Reading } from "@medproof/verify";
import { useMutation, type UseQueryResult } from "@tanstack/react-query";
import { useEffect, useRef, useState } from "react";
import { useSearchParams } from "react-router";
import type { Schema } from "../../../api/client.js";
import { hasLot } from "../../../api/stock.js";
import { queryClient } from "../../../api/queries.js";
import { fromBaseUnits, type PacksAndUnits } from "../../../components/quantity.js";
import { type ScanListHandle, type ScannedItem, useScanList } from "../../../components/scan_list.js";
import { type Language, useLanguage } from "../../../i18n/language.js";
import { playSound } from "../../../scanner/sounds.js";
import { linesQuery } from "../lines.js";
import { medicineQuery } from "../queries.js";
import { type HeldUnits, type Source, useSources } from "./sources.js";

/** A quantity from one source. `box` is the scan, if the box was only counted on arrival or has come back from a patient. */
export interface GoodsLine {
  source: Source;
  amount: PacksAndUnits;
  box?: ScannedItem;
}

/** The chosen goods, and the ways to change them. */
export interface Goods {
  list: ScanListHandle;
  query: UseQueryResult<Source[]>;
  sources: Source[];
  covers: (batch: Schema<"BatchReference">) => boolean;
  /** The packs and cases that are booked by their codes. */
  packs: ScannedItem[];
  /** The quantities, including the scanned boxes whose source is known. */
  lines: GoodsLine[];
  /** True if a scanned box still needs its source. */
  hasOpenBoxes: boolean;
  /** The sources that fit the latest barcode or the address, until the user chooses one. */
  candidates: Source[] | undefined;
  scanError: unknown;
  sourcesOf: (box: ScannedItem) => Source[];
  setSource: (box: ScannedItem, key: string) => void;
  addPack: (source: Source) => void;
  setAmount: (source: Source, amount: PacksAndUnits) => void;
  remove: (lines: GoodsLine[]) => void;
}

interface GoodsOptions {
  heldUnits?: HeldUnits;
  isLookup?: boolean;
  isPaused?: boolean;
  /** Books a patient's returned box by its serial, and not as the units in it. */
  keepsSerials?: boolean;
  /** Limits the quantities to some batches. */
  covers?: Goods["covers"];
}

/** Collects goods. The address can name a `hold` or a pack's `code` to add, or a `product` and `lot` to offer. */
export function useGoods(
  name: string,
  { heldUnits = "separate", covers = () => true, keepsSerials = false, ...options }: GoodsOptions = {},
): Goods {
  const [params] = useSearchParams();
  const query = useSources(heldUnits);
  const all = query.data ?? [];
  const sources = all.filter(covers);
  const { typed, ...quantities } = useQuantities(sources);
  const barcode = useBarcodes(sources, typed, quantities.addPack);
  const list = useScanList(name, { isLookup: true, ...options, onUnserialised: barcode.scan });
  const pendingCode = useRef(params.get("code"));
  useEffect(() => {
    if (pendingCode.current) list.add(pendingCode.current);
    pendingCode.current = null;
  });

  const [chosen, setChosen] = useState<Record<string, string>>({});
  const sourcesOf = ({ verdict }: ScannedItem): Source[] =>
    all.filter((source) =>
      verdict?.counted_lots?.some(({ product, lot }) => product === source.product && lot === source.lot),
    );
  const boxes = list.ordered.filter((item) => item.verdict?.counted_lots?.some(covers));
  const boxLines = boxes.flatMap((box) => {
    const fitting = sourcesOf(box);
    // A trace code names no batch, so the user confirms the printed one.
    const source =
      fitting.length === 1 && box.reading.lot !== null
        ? fitting[0]
        : fitting.find(({ key }) => key === chosen[box.key]);
    return source ? [{ source, box, amount: onePack(source) }] : [];
  });
  const returns = keepsSerials ? [] : list.ordered.flatMap((box) => returnedLines(box, sources));
  return {
    ...quantities,
    list,
    query,
    sources,
    covers,
    sourcesOf,
    packs: list.ordered.filter((item) => !item.verdict?.counted_lots && !returns.some(({ box }) => box === item)),
    lines: [
      ...typed.filter(({ source }) => !returns.some((line) => line.source.key === source.key)),
      ...boxLines,
      ...returns,
    ],
    hasOpenBoxes: boxLines.length < boxes.length,
    candidates: barcode.candidates,
    scanError: barcode.error,
    setSource: (box, key) => setChosen((known) => ({ ...known, [box.key]: key })),
    addPack: barcode.choose,
    remove: (lines) => {
      quantities.remove(lines.filter(takesItsRow));
      if (lines.some(({ box }) => box)) list.remove(lines.flatMap(({ box }) => box?.code ?? []));
    },
  };
}

/** Converts a line for the stock routes. A box keeps its code, so that the node checks the printed expiry date. */
export function toRequestLine({ source: { product, lot, hold }, amount, box }: GoodsLine): Schema<"CountedLine"> {
  return {
    ...(box ? { code: box.code } : { product }),
    lot: box?.reading.lot ?? lot,
    quantity: amount.quantity ?? 0,
    loose_units: amount.loose_units,
    ...(hold && { hold: hold.id }),
  };
}

/** Returns true unless the line is one of several boxes that its source can have. */
export const takesItsRow = ({ box, source }: GoodsLine): boolean => !box || Boolean(source.hold?.serial);

/** Lists the held units in a box that is empty on the ledger. Each return by a patient has a hold of its own. */
export function returnedLines(box: ScannedItem, sources: Source[]): GoodsLine[] {
  const { reading, verdict } = box;
  if (verdict?.counted_lots || verdict?.axes.quantity_left !== 0) return [];
  return sources
    .filter(({ product, hold }) => hold?.serial === reading.serial && reading.products.includes(product))
    .map((source) => ({ source, box, amount: fromBaseUnits(source.available, source.contents) }));
}

/** Returns one pack, or the rest if the source has less. */
const onePack = ({ available, contents }: Source): PacksAndUnits =>
  fromBaseUnits(Math.min(available, contents.per_pack ?? 1), contents);

/** Holds the typed quantities. They outlast their sources, so that a booking can be repeated after a lost response. */
function useQuantities(sources: Source[]): Pick<Goods, "addPack" | "setAmount" | "remove"> & { typed: GoodsLine[] } {
  const [params] = useSearchParams();
  const [lines, setLines] = useState<GoodsLine[]>();
  const linked = sources.find(({ key }) => key === params.get("hold"));
  if (linked && !lines) setLines([{ source: linked, amount: fromBaseUnits(linked.available, linked.contents) }]);
  const update = (source: Source, next: (amount?: PacksAndUnits) => PacksAndUnits): void =>
    setLines((known = []) =>
      known.some((line) => line.source.key === source.key)
        ? known.map((line) => (line.source.key === source.key ? { source, amount: next(line.amount) } : line))
        : [{ source, amount: next() }, ...known],
    );
  return {
    typed: lines ?? [],
    addPack: (source) =>
      update(source, (amount) => (amount ? { ...amount, quantity: (amount.quantity ?? 0) + 1 } : onePack(source))),
    setAmount: (source, amount) => update(source, () => amount),
    remove: (removed) =>
      setLines((known) => known?.filter((line) => !removed.some(({ source }) => source.key === line.source.key))),
  };
}

/** Handles codes without a serial. One that fits a single source adds a pack, and any other offers candidates. */
function useBarcodes(sources: Source[], lines: GoodsLine[], addPack: Goods["addPack"]) {
  const [params] = useSearchParams();
  const language = useLanguage();
  const [scanned, setScanned] = useState<{ candidates?: Source[] }>();
  const choose = (source: Source): void => {
    setScanned({});
    addPack(source);
  };
  const find = useMutation({
    mutationFn: async ({ products }: Reading) =>
      (await Promise.all(products.map((product) => loadCodes(product, language)))).flat(),
    meta: { skipReload: true },
    onError: () => playSound("refusal"),
    onSuccess: (codes, { lot }) => {
      const fitting = sources.filter((source) => codes.includes(source.product) && hasLot(source, lot));
      const listed = fitting.filter(({ key }) => lines.some(({ source }) => source.key === key));
      const [only, another] = listed.length > 0 ? listed : fitting;
      // A barcode without a batch number may be a stray scan from any pack of the medicine, so the user must confirm it.
      const isCertain = only && !another && lot !== null;
      playSound(isCertain ? "success" : only ? "warning" : "refusal");
      if (isCertain) choose(only);
      else setScanned({ candidates: fitting });
    },
  });
  const linked = sources.filter(
    (source) => source.product === params.get("product") && hasLot(source, params.get("lot")),
  );
  const candidates = scanned ? scanned.candidates : linked.length > 0 ? linked : undefined;
  return { candidates, choose, error: find.error, scan: (reading: Reading) => find.mutate(reading) };
}

/** Loads all codes of the medicine in stock that has this one. */
async function loadCodes(product: string, language: Language): Promise<string[]> {
  const [line] = await queryClient.fetchQuery(linesQuery(language, product));
  return line ? [line.medicine, ...(await queryClient.fetchQuery(medicineQuery(line.medicine))).linked_codes] : [];
}

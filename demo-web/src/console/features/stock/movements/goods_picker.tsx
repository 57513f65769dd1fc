import { useQuery } from "@tanstack/react-query";
import { Alert, Button, Card, Flex, Select } from "antd";
import type { ReactNode } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { useMedicineNames } from "../../../api/queries.js";
import { type Column, DataTable } from "../../../components/data_table.js";
import { Code, StatusTag } from "../../../components/display.js";
import { ErrorAlert, Loaded } from "../../../components/error_alert.js";
import { formatUnits, fromBaseUnits, QuantityInput, toBaseUnits } from "../../../components/quantity.js";
import { ScanList, type ScannedItem } from "../../../components/scan_list.js";
import { COMMON } from "../../../i18n/common.js";
import { useLanguage } from "../../../i18n/language.js";
import { useMessages } from "../../../i18n/messages.js";
import { lineName, linesQuery } from "../lines.js";
import { useLocationNames } from "../queries.js";
import type { Goods, GoodsLine } from "./goods.js";
import { MESSAGES } from "./messages.js";
import { type Source, usePlaceNames } from "./sources.js";

/** The scanned packs, and the quantities that are chosen by batch. `columns` are added to the scans. */
export function GoodsPicker({
  goods,
  columns = [],
}: {
  goods: Goods;
  columns?: Column<ScannedItem>[] | undefined;
}): ReactNode {
  const t = useMessages(MESSAGES);
  const hasBoxes = goods.list.items.some(({ verdict }) => verdict?.counted_lots);
  const source: Column<ScannedItem> = {
    title: t("source"),
    render: (item) => item.verdict?.counted_lots && <BoxSource box={item} goods={goods} />,
  };
  return (
    <>
      <Card size="small" title={<h2>{t("byScan")}</h2>}>
        <ScanList list={goods.list} columns={hasBoxes ? [source, ...columns] : columns} isGuarded={false} />
      </Card>
      <Card size="small" title={<h2>{t("byQuantity")}</h2>}>
        <Flex vertical gap="small">
          <Loaded query={goods.query}>{() => <SourceSearch goods={goods} />}</Loaded>
          <ErrorAlert error={goods.scanError} />
          <Quantities goods={goods} />
        </Flex>
      </Card>
    </>
  );
}

function BoxSource({ box, goods }: { box: ScannedItem; goods: Goods }): ReactNode {
  const t = useMessages(MESSAGES);
  const placeOf = usePlaceNames();
  const value = goods.lines.find((line) => line.box?.key === box.key)?.source.key ?? null;
  const options = goods
    .sourcesOf(box)
    .map((source) => ({ value: source.key, label: `${printable(source.lot)} · ${placeOf(source)}` }));
  if (options.length === 0) return goods.query.isSuccess && t("allHeld");
  return (
    <Select<string>
      className="source-select"
      aria-label={t("sourceOf", { serial: printable(box.reading.serial ?? "") })}
      placeholder={t("printedBatch")}
      status={value ? "" : "warning"}
      popupMatchSelectWidth={false}
      value={value}
      options={options}
      onChange={(key) => goods.setSource(box, key)}
    />
  );
}

/** A search over all stock. Packs that must be scanned are listed too, so that nobody takes them for missing. */
function SourceSearch({ goods: { sources, candidates, covers, addPack } }: { goods: Goods }): ReactNode {
  const t = useMessages(MESSAGES);
  const language = useLanguage();
  const nameOf = useMedicineNames(sources.map(({ product }) => product));
  const placeOf = usePlaceNames();
  const locationOf = useLocationNames();
  const { data: lines = [] } = useQuery(linesQuery(language));
  const describe = (source: Source): string =>
    [
      nameOf(source.product),
      printable(source.lot),
      placeOf(source),
      formatUnits(source.available, source.contents, language),
    ].join(" · ");
  const options: { value: string; label: string; source?: Source }[] = [
    ...sources.map((source) => ({ value: source.key, label: describe(source), names: source.names, source })),
    ...lines
      .filter((line) => line.on_hand.value > line.counted.value && covers(line))
      .map((line, index) => ({
        value: String(index),
        label: [
          lineName(line, language),
          printable(line.lot),
          locationOf(line.ward),
          t("scanThese", { quantity: formatUnits(line.on_hand.value - line.counted.value, line.on_hand, language) }),
        ].join(" · "),
        disabled: true,
      })),
  ];
  return (
    <>
      <Select
        className="batch-select"
        size="large"
        aria-label={t("addBatch")}
        placeholder={t("searchBatch")}
        value={null}
        options={options}
        showSearch={{ optionFilterProp: ["label", "names"] }}
        onSelect={(_key, { source }) => source && addPack(source)}
      />
      {candidates?.length === 0 && <Alert type="error" showIcon title={t("noSuchBatch")} />}
      {candidates && candidates.length > 0 && (
        <Alert
          type="warning"
          showIcon
          title={t("whichBatch")}
          description={
            <Flex gap="small" wrap>
              {candidates.map((source) => (
                <Button key={source.key} onClick={() => addPack(source)}>
                  {describe(source)}
                </Button>
              ))}
            </Flex>
          }
        />
      )}
    </>
  );
}

function Quantities({ goods: { lines, setAmount, remove } }: { goods: Goods }): ReactNode {
  const t = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  const language = useLanguage();
  const placeOf = usePlaceNames();
  const rows = lines.filter(({ box }) => !box);
  const nameOf = useMedicineNames(rows.map(({ source }) => source.product));
  const field = ({ source, amount }: GoodsLine): ReactNode => (
    <>
      <QuantityInput
        label={t("quantityOf", { lot: source.lot, location: placeOf(source) })}
        contents={source.contents}
        value={amount}
        onChange={(value) => setAmount(source, value)}
      />
      {toBaseUnits(amount, source.contents) > source.available && (
        <div>
          <StatusTag tone="error">{t("tooMuch")}</StatusTag>
        </div>
      )}
    </>
  );
  const actions = (line: GoodsLine): ReactNode => (
    <>
      <Button
        type="link"
        size="small"
        onClick={() => setAmount(line.source, fromBaseUnits(line.source.available, line.source.contents))}
      >
        {t("all")}
      </Button>
      <Button type="link" size="small" onClick={() => remove([line])}>
        {common("remove")}
      </Button>
    </>
  );
  return (
    rows.length > 0 && (
      <DataTable
        rows={rows}
        rowKey={({ source }) => source.key}
        empty=""
        hasCard={false}
        hasFilter={false}
        columns={[
          { title: common("medicine"), value: ({ source }) => nameOf(source.product) },
          { title: common("batch"), render: ({ source }) => <Code>{source.lot}</Code> },
          { title: common("location"), value: ({ source }) => placeOf(source) },
          {
            title: t("onHand"),
            align: "right",
            render: ({ source }) => formatUnits(source.available, source.contents, language),
          },
          { title: common("quantity"), render: field },
          { title: common("actions"), render: actions },
        ]}
      />
    )
  );
}

import { useMutation, useQuery } from "@tanstack/react-query";
import { Alert, Button, Card, Descriptions, Flex } from "antd";
import { type ReactNode, useState } from "react";
import { Link, useSearchParams } from "react-router";
import type { Schema } from "../../api/client.js";
import { useMedicineNames } from "../../api/queries.js";
import { hasLot } from "../../api/stock.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { BatchLink, Code } from "../../components/display.js";
import { ErrorAlert, Loaded } from "../../components/error_alert.js";
import { CodeInput } from "../../components/fields.js";
import { Page } from "../../components/page.js";
import { formatUnits, QuantityText, WHOLE_PACKS } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { formatTime } from "../../i18n/format.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { normaliseCode } from "../../scanner/codes.js";
import { useScanner } from "../../scanner/scanner.js";
import { type Failure, type HeldItem, heldNumber, recordCode, useHeldItems } from "../quarantine/api.js";
import { useHeldLocations } from "../quarantine/extent.js";
import { ReleaseFailures } from "../quarantine/quarantine_list.js";
import { ReleaseDialog } from "../quarantine/release_dialog.js";
import { LocationSelect } from "../stock/movements/move.js";
import { BatchSelect } from "./batch_select.js";
import { Curve } from "./curve.js";
import { Findings } from "./findings.js";
import { ImportDialog } from "./import_dialog.js";
import { LocationRecord } from "./location_record.js";
import { MESSAGES } from "./messages.js";
import { formatRange, loadSeries, lotIn } from "./series.js";

/** A record, with the batch number in its code. */
type Series = Schema<"ReadingSeries"> & { lot: string };

/** The temperature record of a location or a scanned item, or without one the excursions that wait for a decision. */
export function TemperaturePage(): ReactNode {
  const [t, user] = [useMessages(MESSAGES), useUser()];
  const [params, setParams] = useSearchParams();
  const code = params.get("code");
  const location = params.get("location");
  const open = useMutation({
    mutationFn: normaliseCode,
    meta: { skipReload: true },
    onSuccess: (scanned) => setParams({ code: scanned }),
  });
  useScanner(open.mutate);
  return (
    <Page title={t("temperature")}>
      <CodeInput label={t("scan")} submitLabel={t("open")} onCode={open.mutate} />
      {user.may("get /v1/wards") && (
        <LocationSelect
          aria-label={t("chooseLocation")}
          placeholder={t("chooseLocation")}
          value={location}
          onChange={(chosen) => setParams({ location: chosen })}
        />
      )}
      {user.may("get /v1/stock/lines") && <BatchSelect onSelect={(batch) => setParams({ code: batch.code })} />}
      <ErrorAlert error={open.error} />
      {code && <ItemRecord key={code} code={code} />}
      {location && <LocationRecord key={location} location={location} />}
      {!code && !location && <span className="secondary">{t("intro")}</span>}
      {!code && user.may("get /v1/stock/quarantine") && <ToAssess />}
    </Page>
  );
}

const isExcursion = ({ next }: HeldItem): boolean => next === "assess-excursion";
const serialOf = ({ sscc, serial }: Schema<"ItemName">): string => sscc ?? serial ?? "";

function ToAssess(): ReactNode {
  const [t, common, query] = [useMessages(MESSAGES), useMessages(COMMON), useHeldItems()];
  const language = useLanguage();
  const locationOf = useHeldLocations();
  const nameOf = useMedicineNames(query.data?.filter(isExcursion).map(({ product }) => product) ?? []);
  return (
    <Card size="small" title={<h2>{t("toAssess")}</h2>}>
      <Loaded query={query}>
        {(items) => (
          <DataTable
            rows={items.filter(isExcursion)}
            rowKey={({ key }) => key}
            empty={t("noExcursionToAssess")}
            hasCard={false}
            columns={[
              {
                title: t("item"),
                value: heldNumber,
                render: (item) => (
                  <Link to={paths.temperature(recordCode(item))}>
                    <Code>{heldNumber(item)}</Code>
                  </Link>
                ),
              },
              { title: common("medicine"), value: ({ product }) => nameOf(product) },
              {
                title: common("batch"),
                value: ({ lot }) => lot,
                render: ({ product, lot }) => lot && <BatchLink product={product} lot={lot} />,
              },
              {
                title: common("quantity"),
                align: "right",
                render: ({ packs, hold }) =>
                  hold
                    ? hold.quantity && <QuantityText quantity={hold.quantity} />
                    : formatUnits(packs, WHOLE_PACKS, language),
              },
              { title: t("whereNow"), value: locationOf },
              { title: t("start"), value: ({ since }) => since },
            ]}
          />
        )}
      </Loaded>
    </Card>
  );
}

function ItemRecord({ code }: { code: string }): ReactNode {
  const [t, user] = [useMessages(MESSAGES), useUser()];
  const query = useQuery({
    queryKey: ["temperature-record", code],
    queryFn: async () => ({ ...(await loadSeries({ code })), lot: await lotIn(code) }),
  });
  const [isImporting, setIsImporting] = useState(false);
  const [result, setResult] = useState<Schema<"ReadingsImportResult">>();
  const mayRelease = user.may("post /v1/packs/release") && user.may("get /v1/stock/quarantine");
  const action = user.may("post /v1/readings/import") && (
    <Button onClick={() => setIsImporting(true)}>{t("import")}</Button>
  );
  return (
    <>
      {result && <Findings result={result} />}
      <Loaded query={query}>
        {(series) => (
          <>
            {series.is_quarantined &&
              (mayRelease ? <Releasable series={series} /> : <Alert type="error" showIcon title={t("quarantined")} />)}
            <SeriesCard code={code} series={series} action={action} />
            {series.readings.length > 0 && series.limits && <Excursions series={series} />}
          </>
        )}
      </Loaded>
      {isImporting && query.data && (
        <ImportDialog
          subject={{ code, name: serialOf(query.data.item) || query.data.lot }}
          onResult={setResult}
          onClose={() => setIsImporting(false)}
        />
      )}
    </>
  );
}

/** The notice of a quarantine, with a button if the hold is on this very item and is the member's to lift. */
function Releasable({ series: { item, lot } }: { series: Series }): ReactNode {
  const t = useMessages(MESSAGES);
  const [releasing, setReleasing] = useState<HeldItem[]>();
  const [failures, setFailures] = useState<Failure[]>([]);
  const held =
    useHeldItems().data?.filter(
      (other) =>
        isExcursion(other) &&
        serialOf(other) === serialOf(item) &&
        (item.sscc || other.product === item.product) &&
        (!other.hold || hasLot({ lot }, other.lot)),
    ) ?? [];
  return (
    <>
      <Alert
        type="error"
        showIcon
        title={t("quarantined")}
        action={
          held.length > 0 && (
            <Button size="small" onClick={() => setReleasing(held)}>
              {t("release")}
            </Button>
          )
        }
      />
      <ReleaseFailures failures={failures} />
      {releasing && <ReleaseDialog items={releasing} onResult={setFailures} onClose={() => setReleasing(undefined)} />}
    </>
  );
}

function SeriesCard({ code, series, action }: { code: string; series: Series; action: ReactNode }): ReactNode {
  const t = useMessages(MESSAGES);
  const { item, limits, readings } = series;
  const nameOf = useMedicineNames(item.product ? [item.product] : []);
  const isBatch = serialOf(item) === "";
  const facts = [
    {
      label: t("item"),
      children: isBatch ? (
        <BatchLink product={item.product ?? ""} lot={series.lot} />
      ) : (
        <Link to={paths.item(code)}>
          <Code>{serialOf(item)}</Code>
        </Link>
      ),
    },
    { label: t("limits"), children: limits ? formatRange(t, limits) : t("noLimits") },
    ...(limits ? [{ label: t("allowed"), children: t("minutes", { count: limits.cumulative_minutes }) }] : []),
    ...(limits && readings.length > 0
      ? [{ label: t("outside"), children: t("minutes", { count: series.excursion_minutes }) }]
      : []),
  ];
  return (
    <Card title={<h2>{item.product ? nameOf(item.product) : t("case")}</h2>} extra={action}>
      <Flex vertical gap="small">
        <Descriptions
          size="small"
          layout="vertical"
          colon={false}
          column={{ xs: 2, sm: 2, md: 4, lg: 4, xl: 4, xxl: 4 }}
          items={facts}
        />
        {readings.length > 0 ? <Curve series={series} /> : t(isBatch ? "noBatchReadings" : "noReadings")}
      </Flex>
    </Card>
  );
}

function Excursions({ series }: { series: Series }): ReactNode {
  const t = useMessages(MESSAGES);
  return (
    <Card size="small" title={<h2>{t("excursions")}</h2>}>
      <DataTable
        rows={series.excursions}
        rowKey={({ start_ms: start }) => start}
        empty={t("noExcursions")}
        hasCard={false}
        hasFilter={false}
        pageSize={10}
        columns={[
          { title: t("start"), value: ({ start_ms: start }) => formatTime(start) },
          { title: t("end"), value: ({ end_ms: end }) => formatTime(end) },
          {
            title: t("measured"),
            value: ({ max_decicelsius: max }) => max,
            render: (period) => formatRange(t, period),
          },
          {
            title: t("duration"),
            align: "right",
            value: ({ start_ms: start, end_ms: end }) => Math.ceil((end - start) / 60_000),
          },
        ]}
      />
    </Card>
  );
}

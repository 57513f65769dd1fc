import { useQuery } from "@tanstack/react-query";
import { Segmented } from "antd";
import type { ReactNode } from "react";
import { Link, useSearchParams } from "react-router";
import { daysTo } from "../../../shared/hospital/days.js";
import { medicineName, productCode } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { BatchLink, LinkButton, StatusTag, type Tone } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import { COMMON } from "../../i18n/common.js";
import { formatNumber } from "../../i18n/format.js";
import { useLanguage } from "../../i18n/language.js";
import { type Translate, useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import {
  type Holding,
  isExpired,
  isLow,
  isNearExpiry,
  isRecalled,
  levelsQuery,
  loadStock,
  type Stock,
  sumPacks,
  VIEWS,
} from "./holdings.js";
import { MESSAGES } from "./messages.js";
import { useLocationNames } from "./queries.js";

/** The stock by batch and location. */
export function StockList(): ReactNode {
  const stock = useQuery({ queryKey: ["stock", "holdings"], queryFn: loadStock });
  const levels = useQuery(levelsQuery);
  const lowProducts = new Set(levels.data?.filter(isLow).map(({ product }) => product));
  return <Loaded query={stock}>{(data) => <Holdings stock={data} lowProducts={lowProducts} />}</Loaded>;
}

function Holdings({
  stock: { holdings, medicines },
  lowProducts,
}: {
  stock: Stock;
  lowProducts: Set<string>;
}): ReactNode {
  const [t, common, language] = [useMessages(MESSAGES), useMessages(COMMON), useLanguage()];
  const [locationOf, mayWriteOff] = [useLocationNames(), useUser().may("post /v1/stock/write-off")];
  const [params, setParams] = useSearchParams();
  const views = Object.keys(VIEWS) as (keyof typeof VIEWS)[];
  const view = views.find((name) => name === params.get("view")) ?? "onHand";
  const options = views.map((value) => ({
    value,
    label: `${t(value)} ${formatNumber(sumPacks(holdings.filter(VIEWS[value])))}`,
  }));
  const rows = holdings.filter(VIEWS[view]).map((holding, key) => {
    const medicine = medicines.get(holding.product);
    const [tone, status] = statusOf(holding, lowProducts.has(holding.product), t);
    return {
      ...holding,
      key,
      tone,
      status,
      name: medicine ? medicineName(medicine, language) : productCode(holding.product),
    };
  });
  return (
    <DataTable
      rows={rows}
      rowKey={({ key }) => key}
      empty={t(holdings.length === 0 ? "noStock" : "noneInView")}
      toolbar={
        <Segmented
          aria-label={t("view")}
          value={view}
          options={options}
          onChange={(value) => setParams({ view: value })}
        />
      }
      columns={[
        {
          title: common("medicine"),
          value: ({ name }) => name,
          render: ({ name, product }) => <Link to={paths.medicine(product)}>{name}</Link>,
        },
        {
          title: common("batch"),
          value: ({ lot }) => lot,
          render: ({ product, lot }) => <BatchLink product={product} lot={lot} />,
        },
        { title: common("expiry"), width: 125, value: ({ expiry }) => expiry },
        view !== "inTransit" && { title: common("location"), value: ({ ward }) => locationOf(ward) },
        { title: t("packs"), align: "right", value: ({ packs }) => packs },
        {
          title: common("status"),
          value: ({ status }) => status,
          render: ({ tone, status }) => <StatusTag tone={tone}>{status}</StatusTag>,
        },
        { title: t("tracking"), value: ({ isCounted }) => t(isCounted ? "byQuantity" : "bySerial") },
        view === "expired" &&
          mayWriteOff && {
            title: common("actions"),
            render: (holding) => (
              <LinkButton type="link" size="small" to={writeOffPath(holding)}>
                {t("writeOff")}
              </LinkButton>
            ),
          },
      ]}
    />
  );
}

/** Packs with serials must be scanned, so only counted stock is filled in. */
const writeOffPath = ({ product, lot, isCounted }: Holding): string =>
  `/stock/write-off${isCounted ? `?${new URLSearchParams({ product, lot })}` : ""}`;

/** Returns the most serious thing to say about a holding. */
function statusOf(holding: Holding, isBelowLevel: boolean, t: Translate<keyof typeof MESSAGES>): [Tone, string] {
  const { state, expiry, isInTransit } = holding;
  if (isRecalled(holding))
    return [
      "error",
      [t(state === "recalled" ? "recalled" : "withdrawn"), holding.isHeld && t("quarantined")]
        .filter(Boolean)
        .join(" · "),
    ];
  if (isExpired(holding)) return ["error", t("expired")];
  if (state !== "active") return ["warning", t(state === "quarantined" ? "quarantined" : "blocked")];
  if (isInTransit) return ["info", t("inTransit")];
  if (isNearExpiry(holding))
    return ["warning", daysTo(expiry) === 0 ? t("expiresToday") : t("expiresIn", { count: daysTo(expiry) })];
  return isBelowLevel ? ["info", t("belowLevel")] : ["success", t("available")];
}

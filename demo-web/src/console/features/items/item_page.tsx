import { skipToken, useQuery } from "@tanstack/react-query";
import { Flex } from "antd";
import { type ReactNode, useRef } from "react";
import { Link, Navigate, useLocation, useParams } from "react-router";
import { printable } from "@medproof/verify/ui/printable.js";
import type { Schema } from "../../api/client.js";
import { localName, medicineName, productCode } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { BatchLink, Code, LinkButton } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import { Page } from "../../components/page.js";
import { QuantityText } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { OpenAlerts } from "../alerts/open_alerts.js";
import { Curve } from "../temperature/curve.js";
import { loadSeries } from "../temperature/series.js";
import { Dispensings } from "./dispensings.js";
import { Facts, Heading, ItemLink, itemStates, limitsText, locationName, Section, StateTags } from "./display.js";
import { History } from "./history.js";
import { ItemActions } from "./item_actions.js";
import { Journey } from "./journey.js";
import { type Found, type Item, lookUp } from "./lookup.js";
import { MESSAGES } from "./messages.js";
import { prove } from "./proof.js";
import { VerdictAlert } from "./verdict.js";

/** The page of a pack, case or pallet. Each scan loads it afresh, even a scan of the same code. */
export function ItemPage(): ReactNode {
  const { code = "" } = useParams();
  const location = useLocation();
  const isScanned = (location.state as { isScanned?: boolean } | null)?.isScanned === true;
  return <Visit key={location.key} visit={location.key} code={code} isScanned={isScanned} />;
}

function Visit({ visit, code, isScanned }: { visit: string; code: string; isScanned: boolean }): ReactNode {
  const [t, language, user] = [useMessages(MESSAGES), useLanguage(), useUser()];
  // Only the scan itself may raise an alert, and not the reload after an action.
  const isUnchecked = useRef(isScanned);
  const query = useQuery({
    queryKey: ["item", visit, code],
    queryFn: async () => {
      const found = await lookUp(code, user, isUnchecked.current);
      isUnchecked.current = false;
      return found;
    },
    gcTime: 0,
    refetchInterval: ({ state: { data } }) => (data && "item" in data && data.item?.waiting ? POLL_MS : false),
  });
  if (query.data && "path" in query.data)
    return <Navigate replace to={query.data.path} state={{ query: query.data.query }} />;
  const found = query.data;
  const { item, reading } = (query.isSuccess && found) || {};
  const title = item?.batch ? medicineName(item.batch, language) : t((item?.sscc ?? reading?.sscc) ? "case" : "pack");
  const parent = item?.batch && {
    path: paths.batch(item.batch.product, item.batch.lot),
    label: t("batchNumber", { lot: item.batch.lot }),
  };
  const heading = item && (
    <Heading
      title={title}
      states={item.waiting || item.mismatch ? itemStates(item).filter((state) => state !== "active") : itemStates(item)}
    />
  );
  return (
    <Page
      title={title}
      heading={heading}
      {...(parent && { parent })}
      actions={found && <ItemActions found={found} name={title} isCurrent={query.isSuccess} />}
    >
      <Loaded query={query}>{() => found && <Content visit={visit} found={found} isScanned={isScanned} />}</Loaded>
    </Page>
  );
}

function Content({ visit, found, isScanned }: { visit: string; found: Found; isScanned: boolean }): ReactNode {
  const [t, user] = [useMessages(MESSAGES), useUser()];
  const { item, provable, purpose } = found;
  const proof = useQuery({
    queryKey: ["item-proof", visit, provable, item?.history.length],
    queryFn: provable ? () => prove(provable, purpose) : skipToken,
    gcTime: 0,
  });
  return (
    <>
      <VerdictAlert found={found} proof={proof} isScanned={isScanned} />
      {user.may("get /v1/alerts") && item?.serial && item.batch && (
        <OpenAlerts product={item.batch.product} serial={item.serial} />
      )}
      {!item ? (
        <Printed found={found} />
      ) : (
        <>
          <ItemFacts item={item} />
          {item.actions.length === 0 && !item.waiting && <span className="secondary">{t("noActions")}</span>}
          <Journey item={item} proof={proof} />
          {user.may("get /v1/readings") &&
            (item.contents?.batches ?? [item.batch]).some((batch) => batch?.info?.limits) && (
              <Temperature code={found.code} />
            )}
          {item.contents && <Contents contents={item.contents} />}
          {user.may("get /v1/dispensings") &&
            item.history.some(({ kind, member }) => kind.startsWith("dispense") && member?.member === user.member) && (
              <Dispensings
                source={{ code: found.code }}
                canCorrect={user.roles.includes("qa") && item.batch?.state !== "active"}
              />
            )}
          <History history={item.history} contents={item.quantity_left} />
        </>
      )}
    </>
  );
}

/** The data in a code that the ledger does not know, for comparing with the pack. */
function Printed({ found: { reading, refusal, hasNotice, countedLots } }: { found: Found }): ReactNode {
  const [t, common, user] = [useMessages(MESSAGES), useMessages(COMMON), useUser()];
  if (!reading) return null;
  const code = (text: string | null | undefined): ReactNode => text && <Code>{text}</Code>;
  const isOutside =
    refusal?.told.code === "rules.product.absent" &&
    !hasNotice &&
    countedLots.length === 0 &&
    user.may("post /v1/goods-in");
  return (
    <>
      <Facts
        facts={[
          [t("productCode"), code(productCode(reading.products[0] ?? ""))],
          [common("serial"), code(reading.serial)],
          [common("batch"), code(reading.lot)],
          [
            t("countedLots"),
            countedLots.length > 0 &&
              countedLots.map((batch) => (
                <div key={`${batch.product} ${batch.lot}`}>
                  <BatchLink {...batch} />
                </div>
              )),
          ],
          [t("sscc"), code(reading.sscc)],
        ]}
      />
      {isOutside && (
        <div>
          <LinkButton to="/receive">{t("receiveOutside")}</LinkButton>
        </div>
      )}
    </>
  );
}

function ItemFacts({ item }: { item: Item }): ReactNode {
  const [t, common, language] = [useMessages(MESSAGES), useMessages(COMMON), useLanguage()];
  const {
    batch,
    holder,
    inside: [sscc],
  } = item;
  const holderLabel = item.state === "in-transit" ? "consignee" : GONE.includes(item.state) ? "lastHolder" : "holder";
  return (
    <Facts
      facts={[
        [t(item.sscc?.[1] === "2" ? "internalCase" : "sscc"), item.sscc && <Code>{item.sscc}</Code>],
        [common("serial"), item.serial && <Code>{item.serial}</Code>],
        [common("batch"), batch && <BatchLink product={batch.product} lot={batch.lot} printed={batch.printed_lot} />],
        [common("expiry"), batch?.expiry],
        [
          t("productCode"),
          batch && (
            <Link to={paths.medicine(batch.product)}>
              <Code>{productCode(batch.product)}</Code>
            </Link>
          ),
        ],
        [t("unitsLeft"), item.quantity_left && <QuantityText quantity={item.quantity_left} />],
        [t(holderLabel), holder ? localName(holder, language) : t("otherMember")],
        [common("location"), item.is_on_hand && locationName(t, item.ward)],
        [t("inside"), sscc && <ItemLink item={{ sscc, code: `]C100${sscc}` }} />],
        [common("supplier"), printable(item.receipt?.supplier ?? "")],
        [t("deliveryNote"), printable(item.receipt?.delivery_note ?? "")],
        [t("storage"), limitsText(t, batch?.info?.limits)],
      ]}
    />
  );
}

function Temperature({ code }: { code: string }): ReactNode {
  const t = useMessages(MESSAGES);
  const query = useQuery({ queryKey: ["readings", code], queryFn: () => loadSeries({ code }) });
  const { excursion_minutes: minutes, limits } = (query.isSuccess && query.data) || {};
  const title = minutes && limits ? t("excursion", { minutes, allowed: limits.cumulative_minutes }) : t("temperature");
  return (
    <Section title={title} extra={<Link to={paths.temperature(code)}>{t("temperatures")}</Link>}>
      <Loaded query={query}>
        {(series) =>
          series.readings.length > 0 ? <Curve series={series} /> : <span className="secondary">{t("noReadings")}</span>
        }
      </Loaded>
    </Section>
  );
}

function Contents({ contents: { batches, items, total } }: { contents: Schema<"UnitContentsView"> }): ReactNode {
  const [t, common, language] = [useMessages(MESSAGES), useMessages(COMMON), useLanguage()];
  return (
    <Section title={t("contents")}>
      <Flex vertical gap="middle">
        <DataTable
          rows={batches}
          rowKey={({ product, lot }) => `${product} ${lot}`}
          empty={t("empty")}
          hasCard={false}
          hasFilter={false}
          columns={[
            { title: common("medicine"), value: (batch) => medicineName(batch, language) },
            {
              title: common("batch"),
              value: ({ lot }) => lot,
              render: ({ product, lot }) => <BatchLink product={product} lot={lot} />,
            },
            { title: common("expiry"), value: ({ expiry }) => expiry },
            {
              title: common("status"),
              render: (batch) => <StateTags states={itemStates({ state: batch.state, batch })} />,
            },
            { title: t("packs"), align: "right", value: ({ packs }) => packs },
          ]}
        />
        <DataTable
          rows={items}
          rowKey={({ product, serial, sscc }) => sscc ?? `${product} ${serial}`}
          empty={t("empty")}
          hasCard={false}
          pageSize={10}
          toolbar={total > items.length && t("firstOnly", { shown: items.length, total })}
          columns={[
            {
              title: common("serial"),
              value: ({ serial, sscc }) => serial ?? sscc,
              render: (item) => <ItemLink item={item} />,
            },
            { title: common("medicine"), value: ({ batch }) => (batch ? medicineName(batch, language) : t("case")) },
            { title: common("status"), render: (item) => <StateTags states={itemStates(item)} /> },
          ]}
        />
      </Flex>
    </Section>
  );
}

const GONE = ["dispensed", "sample", "exported", "stolen", "destroyed", "unpacked"];
const POLL_MS = 3_000;

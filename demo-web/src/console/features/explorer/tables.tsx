// The tables of blocks, events and validators.

import dayjs from "dayjs";
import type { ReactNode } from "react";
import { Link } from "react-router";
import { localName, productCode } from "../../api/queries.js";
import { DataTable } from "../../components/data_table.js";
import { Code, StatusTag } from "../../components/display.js";
import { COMMON, MEMBER_ROLES } from "../../i18n/common.js";
import { formatNumber } from "../../i18n/format.js";
import { useLanguage } from "../../i18n/language.js";
import { translate, useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { Change } from "./change.js";
import { MESSAGES } from "./messages.js";
import type { Block, LedgerEvent } from "./queries.js";
import type { Verification } from "./verification.js";

/** Formats Unix milliseconds to the second, in the device's time zone. */
export const formatSeconds = (time: number): string => dayjs(time).format("YYYY-MM-DD HH:mm:ss");

/** Counts the validators that signed a block. */
export const countSigners = (block: Block): number => block.validators.filter(({ signature }) => signature).length;

const BlockLink = ({ height }: { height: number }): ReactNode => (
  <Link to={paths.block(height)}>{formatNumber(height)}</Link>
);

/** A page of blocks, each with its first events. */
export function BlockTable({ blocks, column }: { blocks: Block[]; column: Verification["column"] }): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const events = ({ events, event_count: count }: Block): ReactNode => (
    <>
      {events.map(({ index, kind, own }) => (
        <div key={index}>
          <Change kind={kind} change={own?.change} />
        </div>
      ))}
      {count > events.length && <span className="secondary">{t("moreEvents", { count: count - events.length })}</span>}
      {count === 0 && <span className="secondary">{t("noEvents")}</span>}
    </>
  );
  return (
    <DataTable<Block>
      rows={blocks}
      rowKey={({ height }) => height}
      empty={t("noBlocks")}
      hasFilter={false}
      columns={[
        { title: t("block"), width: 90, render: ({ height }) => <BlockLink height={height} /> },
        { title: common("time"), width: 170, render: (block) => formatSeconds(block.time_ms) },
        { title: t("events"), render: events },
        {
          title: t("signedBy"),
          width: 100,
          render: (block) =>
            block.height === 0
              ? t("genesis")
              : t("signedCount", { signed: countSigners(block), total: block.validators.length }),
        },
        { title: t("hash"), width: 130, render: ({ hash }) => <Code>{`${hash.slice(0, 10)}…`}</Code> },
        column,
      ]}
    />
  );
}

/** A page of events. On a block's page, `isInBlock` leaves out the block and lists the packs. */
export function EventTable({
  events,
  column,
  isInBlock = false,
}: {
  events: LedgerEvent[];
  column: Verification["column"];
  isInBlock?: boolean;
}): ReactNode {
  const [t, language] = [useMessages(MESSAGES), useLanguage()];
  const role = (event: LedgerEvent): string =>
    translate(MEMBER_ROLES[ROLE_NAMES[event.role - 1] ?? ""] ?? ["Other", "其他"], language);
  return (
    <DataTable<LedgerEvent>
      rows={events}
      rowKey={({ index }) => index}
      empty={t("noEvents")}
      hasFilter={false}
      hasCard={!isInBlock}
      columns={[
        { title: t("number"), width: 90, render: ({ index }) => formatNumber(index) },
        {
          title: t("event"),
          render: ({ kind, own }) => (
            <>
              <Change kind={kind} change={own?.change} />
              {isInBlock && own && <Items own={own} />}
            </>
          ),
        },
        { title: t("role"), width: 130, render: role },
        { title: t("day"), width: 120, render: ({ day }) => day },
        !isInBlock && { title: t("block"), width: 90, render: ({ height }) => <BlockLink height={height} /> },
        column,
      ]}
    />
  );
}

function Items({ own: { items, change } }: { own: NonNullable<LedgerEvent["own"]> }): ReactNode {
  const total = change.medicines.reduce((sum, { packs }) => sum + packs, change.units);
  const item = ({ product, serial, sscc }: (typeof items)[number]): ReactNode => {
    const code = sscc ? `(00)${sscc}` : product?.startsWith("1:") && `(01)${productCode(product)}(21)${serial}`;
    const text = <Code>{sscc ?? serial ?? ""}</Code>;
    return code ? (
      <Link className="inline-link" to={paths.item(code)}>
        {text}
      </Link>
    ) : (
      text
    );
  };
  return (
    items.length > 0 && (
      <div className="secondary">
        {items.map((one, index) => (
          <span key={index}>{item(one)} </span>
        ))}
        {total > items.length && "…"}
      </div>
    )
  );
}

/** The validators of `block`. With `recent`, also the number of those blocks that each one signed. */
export function ValidatorTable({ block, recent }: { block: Block; recent?: Block[] }): ReactNode {
  const [t, language] = [useMessages(MESSAGES), useLanguage()];
  const signable = recent?.filter(({ height }) => height > 0) ?? [];
  const signedBy = (key: string): number =>
    signable.filter(({ validators }) => validators.some((one) => one.key === key && one.signature)).length;
  return (
    <>
      <DataTable
        rows={block.validators}
        rowKey={({ key }) => key}
        empty=""
        hasFilter={false}
        hasCard={false}
        columns={[
          {
            title: t("validator"),
            value: ({ key, member }) =>
              (member && localName(member, language)) || t("unnamed", { key: key.slice(0, 6) }),
          },
          {
            title: t("key"),
            render: ({ key }) => (
              <span title={key}>
                <Code>{`${key.slice(0, 20)}…`}</Code>
              </span>
            ),
          },
          { title: t("power"), align: "right", value: ({ power }) => power },
          block.height > 0 && {
            title: t("signature"),
            render: ({ signature }) => (
              <StatusTag tone={signature ? "info" : "neutral"}>{t(signature ? "signed" : "notSigned")}</StatusTag>
            ),
          },
          recent !== undefined && {
            title: t("recent"),
            render: ({ key }) => t("signedCount", { signed: signedBy(key), total: signable.length }),
          },
        ]}
      />
      {block.validators.length > 1 && <p className="secondary">{t("quorum")}</p>}
    </>
  );
}

/** The members' roles, in the order of their numbers on the ledger. */
const ROLE_NAMES = ["regulator", "manufacturer", "wholesaler", "hospital", "pharmacy"];

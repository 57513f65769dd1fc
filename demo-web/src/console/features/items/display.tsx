// Elements that the pages of packs, batches and medicines share.

import { Alert, Card } from "antd";
import type { ReactNode } from "react";
import { Link } from "react-router";
import { printable } from "@medproof/verify/ui/printable.js";
import type { Schema } from "../../api/client.js";
import { type User, useUser } from "../../auth/user.js";
import { Code, LinkButton, StatusTag } from "../../components/display.js";
import { useLanguage } from "../../i18n/language.js";
import { type Translate, translate, useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { stateOf } from "./labels.js";
import { MESSAGES } from "./messages.js";

export type Words = Translate<keyof typeof MESSAGES>;

/** Returns the states to show for a batch. */
export function batchStates(batch: Schema<"BatchSummary">): string[] {
  const states = [batch.state];
  if (batch.is_expired) states.push("expired");
  else if (batch.state === "active" && batch.restrictions.length > 0) states.push("held");
  if (batch.state !== "recalled" && batch.is_reported) states.push("reported");
  return states;
}

/** Returns the states to show for an item, including those of its batch. */
export function itemStates({ state, batch }: Pick<Schema<"ItemSummary">, "state" | "batch">): string[] {
  return [state, ...(batch ? batchStates(batch) : [])];
}

/** A tag for each state. "Active" is shown only if there is no other. */
export function StateTags({ states }: { states: string[] }): ReactNode {
  const language = useLanguage();
  const others = [...new Set(states)].filter((state) => state !== "active");
  return (others.length > 0 ? others : states.slice(0, 1)).map((state) => {
    const [name, tone] = stateOf(state);
    return (
      <StatusTag key={state} tone={tone}>
        {translate(name, language)}
      </StatusTag>
    );
  });
}

/** A page's heading with its states. */
export function Heading({ title, states }: { title: string; states: string[] }): ReactNode {
  return (
    <span className="item-heading">
      {title} <StateTags states={states} />
    </span>
  );
}

/** A card of labelled values. It leaves out the empty ones. */
export function Facts({ facts }: { facts: [label: string, value: ReactNode][] }): ReactNode {
  const present = facts.filter(([, value]) => Boolean(value) || value === 0);
  return (
    <Card size="small">
      <dl className="item-facts">
        {present.map(([label, value]) => (
          <div key={label}>
            <dt>{label}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
    </Card>
  );
}

/** A card with a heading. */
export function Section({
  title,
  extra,
  children,
}: {
  title: string;
  extra?: ReactNode;
  children: ReactNode;
}): ReactNode {
  return (
    <Card size="small" title={<h2>{title}</h2>} extra={extra}>
      {children}
    </Card>
  );
}

/** A serial number or case code that links to the item's page. */
export function ItemLink({
  item: { code, serial, sscc },
}: {
  item: Pick<Schema<"ItemSummary">, "code" | "serial" | "sscc">;
}): ReactNode {
  const name = <Code>{serial ?? sscc ?? ""}</Code>;
  return code ? <Link to={paths.item(code)}>{name}</Link> : name;
}

/** Names a ward, or the store. */
export const locationName = (t: Words, ward: Schema<"Ward"> | null | undefined): string =>
  ward ? printable(ward.name) || t("unnamedWard") : t("store");

/** Formats storage limits. */
export const limitsText = (t: Words, limits: Schema<"Limits"> | null | undefined): string =>
  limits ? t("range", { min: limits.min_decicelsius / 10, max: limits.max_decicelsius / 10 }) : "";

/** Returns false for a regulator, which has no stock. */
export const holdsStock = (user: User): boolean => user.member_roles.some((role) => role !== "regulator");

interface GoodsProps {
  goods: Pick<Schema<"BatchDetails">, "product" | "state" | "notice" | "measures" | "actions">;
  lot?: string;
}

/** A warning for a batch or medicine that is recalled, withdrawn or on hold. */
export function RestrictionAlert({ goods: { product, state, notice }, lot }: GoodsProps): ReactNode {
  const [t, language] = [useMessages(MESSAGES), useLanguage()];
  if (state === "active" && !notice) return null;
  const [name, tone] = stateOf(notice ? "recalled" : state);
  return (
    <Alert
      type={tone === "error" ? "error" : "warning"}
      showIcon
      title={t("restricted", { state: translate(name, language) })}
      action={
        <LinkButton size="small" to={paths.recall(product, lot)}>
          {t("openRecall")}
        </LinkButton>
      }
    />
  );
}

/** The buttons that lead to the stock card, a hold, an order and a recall. Restrictions are lifted on the recall's own page. */
export function GoodsLinks({ goods: { product, state, measures, actions }, lot }: GoodsProps): ReactNode {
  const [t, user] = [useMessages(MESSAGES), useUser()];
  const mayRecall = measures.includes("recall");
  const mayEnterNotice = actions.includes("enter-notice") && state !== "recalled";
  return (
    <>
      {holdsStock(user) && user.may("get /v1/stock/card") && (
        <LinkButton to={paths.stockCard(product, lot)}>{t("stockCard")}</LinkButton>
      )}
      {user.may("post /v1/stock/holds") && <LinkButton to={paths.newHold(product, lot)}>{t("hold")}</LinkButton>}
      {(mayRecall || mayEnterNotice) && (
        <LinkButton danger to={(mayRecall ? paths.newRecall : paths.newLetter)(product, lot)}>
          {t(mayRecall ? "recall" : "enterNotice")}
        </LinkButton>
      )}
      {lot === undefined && state === "active" && user.may("post /v1/purchase-orders") && (
        <LinkButton to={paths.newOrder(product)}>{t("order")}</LinkButton>
      )}
    </>
  );
}

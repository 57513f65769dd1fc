import { skipToken, useQuery } from "@tanstack/react-query";
import { Alert } from "antd";
import type { ReactNode } from "react";
import { Link, useLocation } from "react-router";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, body, type Schema } from "../../api/client.js";
import { localName, medicineName, productCode, useMemberNames } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { type Column, DataTable } from "../../components/data_table.js";
import { BatchLink, Code } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import { Page } from "../../components/page.js";
import { COMMON, MEMBER_ROLES } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { translate, useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { batchStates, ItemLink, itemStates, Section, StateTags } from "../items/display.js";
import { MESSAGES as ITEM_MESSAGES } from "../items/messages.js";
import { READ_PATIENTS } from "../patients/api.js";
import { PatientResults } from "../patients/patient_search.js";
import { MESSAGES } from "./messages.js";

type Hits = Schema<"SearchHits">;
type Kind = "items" | "medicines" | "batches" | "orders" | "members";

/** The results of the search field. The query may name a patient, so it stays out of the address and the tab's title. */
export function SearchPage(): ReactNode {
  const [t, user] = [useMessages(MESSAGES), useUser()];
  const text = (useLocation().state as { query?: string } | null)?.query?.trim();
  const query = useQuery({
    queryKey: ["search", text],
    queryFn: text ? () => body(api.POST("/v1/search", { body: { text } })) : skipToken,
    gcTime: 0,
  });
  if (!text)
    return (
      <Page title={t("search")}>
        <p>{t("hint")}</p>
      </Page>
    );
  return (
    <Page title={t("search")} heading={t("results", { query: printable(text) })}>
      <Loaded query={query}>{(hits) => <Results hits={hits} />}</Loaded>
      {user.may(READ_PATIENTS) && (
        <Section title={t("patients")}>
          <PatientResults query={text} />
        </Section>
      )}
    </Page>
  );
}

function Results({ hits }: { hits: Hits }): ReactNode {
  const [t, words, common, language, memberName] = [
    useMessages(MESSAGES),
    useMessages(ITEM_MESSAGES),
    useMessages(COMMON),
    useLanguage(),
    useMemberNames(),
  ];
  const { items, medicines, batches, orders, members } = hits;
  if ([items, medicines, batches, orders, members].every(({ length }) => length === 0))
    return (
      <span className="secondary">
        {t("nothing")} {t("hint")}
      </span>
    );
  const roleNames = ({ roles }: Schema<"Member">): string =>
    roles.flatMap((role) => (MEMBER_ROLES[role] ? translate(MEMBER_ROLES[role], language) : [])).join(", ");
  return (
    <>
      <Group
        hits={hits}
        kind="items"
        rows={items}
        columns={[
          { title: common("serial"), render: (item) => <ItemLink item={item} /> },
          { title: common("medicine"), value: ({ batch }) => (batch ? medicineName(batch, language) : words("case")) },
          {
            title: common("batch"),
            render: ({ batch }) => batch && <BatchLink product={batch.product} lot={batch.lot} />,
          },
          { title: common("status"), render: (item) => <StateTags states={itemStates(item)} /> },
        ]}
      />
      <Group
        hits={hits}
        kind="medicines"
        rows={medicines}
        columns={[
          {
            title: common("medicine"),
            value: (medicine) => medicineName(medicine, language),
            render: (medicine) => <Link to={paths.medicine(medicine.product)}>{medicineName(medicine, language)}</Link>,
          },
          { title: words("pack_size"), value: ({ info }) => info?.pack_size },
          { title: common("manufacturer"), value: ({ info }) => info?.holder },
          { title: words("productCode"), render: ({ product }) => <Code>{productCode(product)}</Code> },
          { title: common("status"), render: ({ state }) => state !== "active" && <StateTags states={[state]} /> },
        ]}
      />
      <Group
        hits={hits}
        kind="batches"
        rows={batches}
        columns={[
          {
            title: common("batch"),
            value: ({ lot }) => lot,
            render: ({ product, lot }) => <BatchLink product={product} lot={lot} />,
          },
          { title: common("medicine"), value: (batch) => medicineName(batch, language) },
          { title: common("expiry"), value: ({ expiry }) => expiry },
          { title: common("status"), render: (batch) => <StateTags states={batchStates(batch)} /> },
        ]}
      />
      <Group
        hits={hits}
        kind="orders"
        rows={orders}
        columns={[
          {
            title: t("orderNumber"),
            value: ({ number }) => number,
            render: ({ id, number }) => <Link to={paths.order(id)}>{printable(number ?? "")}</Link>,
          },
          { title: t("date"), value: ({ day }) => day },
          { title: t("buyer"), value: ({ buyer }) => memberName(buyer) },
          {
            title: common("supplier"),
            value: ({ supplier: { member, name } }) => (member ? memberName(member) : name),
          },
        ]}
      />
      <Group
        hits={hits}
        kind="members"
        rows={members}
        columns={[
          {
            title: t("name"),
            value: (member) => localName(member, language),
            render: (member) => <Link to={paths.member(member.member)}>{localName(member, language)}</Link>,
          },
          { title: t("role"), value: roleNames },
        ]}
      />
    </>
  );
}

function Group<Row extends object>({
  hits,
  kind,
  rows,
  columns,
}: {
  hits: Hits;
  kind: Kind;
  rows: Row[];
  columns: Column<Row>[];
}): ReactNode {
  const t = useMessages(MESSAGES);
  if (rows.length === 0) return null;
  return (
    <Section title={t(kind)}>
      {kind === "medicines" && hits.similar && (
        <Alert className="spaced" type="warning" showIcon title={t("similar")} />
      )}
      <DataTable
        rows={rows}
        rowKey={(row) => rows.indexOf(row)}
        columns={columns}
        empty=""
        hasCard={false}
        hasFilter={false}
        pageSize={10}
      />
      {hits.truncated.includes(kind) && <span className="secondary">{t("truncated", { count: rows.length })}</span>}
    </Section>
  );
}

import { useInfiniteQuery } from "@tanstack/react-query";
import { Card } from "antd";
import type { ReactNode } from "react";
import { api, body, type Schema } from "../../api/client.js";
import { DataTable } from "../../components/data_table.js";
import { Code, StatusTag } from "../../components/display.js";
import { useMessages } from "../../i18n/messages.js";
import { LoadedPages } from "../orders/load_more.js";
import { MESSAGES } from "./messages.js";
import { valueText } from "./parameters.js";
import { ValueProof } from "./value_proof.js";

/** The values that a contract has stored. A key with both a public and a private value has one row. */
export function State({
  contract,
  codeHash,
  title,
  empty,
}: {
  contract: string;
  codeHash: string;
  title: string;
  empty: string;
}): ReactNode {
  const t = useMessages(MESSAGES);
  const query = useInfiniteQuery({
    queryKey: ["contract-state", contract],
    queryFn: ({ pageParam }) =>
      body(
        api.GET("/v1/contracts/{contract}/state", {
          params: { path: { contract }, query: { offset: String(pageParam), limit: String(LIMIT) } },
        }),
      ),
    initialPageParam: 0,
    getNextPageParam: (last, _pages, offset) => (last.has_more ? offset + last.values.length : null),
  });
  const all = query.data?.pages.flatMap(({ values }) => values) ?? [];
  const [published, privates] = [
    all.filter((row) => row.is_public),
    new Map(all.filter((row) => !row.is_public).map((row) => [row.key, row])),
  ];
  const publicKeys = new Set(published.map(({ key }) => key));
  const rows = [...published, ...[...privates.values()].filter(({ key }) => !publicKeys.has(key))];
  const showValue = ({ key, value, is_public: isPublic }: Schema<"ContractValue">): ReactNode => {
    const twin = isPublic && privates.get(key);
    return (
      <>
        <span className="contract-value">{valueText(value)}</span>
        {twin && (
          <div className="contract-value secondary">
            {t("labelled", { label: t("private"), value: valueText(twin.value) })}
          </div>
        )}
      </>
    );
  };
  return (
    <Card size="small" title={<h2>{title}</h2>}>
      <LoadedPages query={query} labels={{ hidden: t("moreValues"), load: t("loadMore") }}>
        {() => (
          <DataTable
            rows={rows}
            rowKey={({ key, is_public: isPublic }) => `${isPublic} ${key}`}
            empty={empty}
            hasCard={false}
            hasFilter={rows.length > PAGE_SIZE}
            pageSize={PAGE_SIZE}
            columns={[
              {
                title: t("key"),
                value: ({ key }) => key,
                render: ({ key }) => (
                  <span className="contract-value">
                    <Code>{key}</Code>
                  </span>
                ),
              },
              { title: t("value"), value: ({ value }) => valueText(value), render: showValue },
              {
                title: t("visibility"),
                width: 130,
                render: ({ is_public: isPublic }) => (
                  <StatusTag tone={isPublic ? "info" : "neutral"}>{t(isPublic ? "public" : "private")}</StatusTag>
                ),
              },
              rows.some((row) => row.is_public) && {
                title: t("proof"),
                width: 260,
                render: ({ key, value, is_public: isPublic }) =>
                  isPublic && (
                    <ValueProof
                      key={valueText(value)}
                      contract={contract}
                      codeHash={codeHash}
                      name={key}
                      value={value}
                    />
                  ),
              },
            ]}
          />
        )}
      </LoadedPages>
    </Card>
  );
}

const LIMIT = 100;
const PAGE_SIZE = 10;

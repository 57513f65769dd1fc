import { useInfiniteQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { Link } from "react-router";
import { api, body } from "../../api/client.js";
import { useMemberNames } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { StatusTag, type Tone } from "../../components/display.js";
import { Page } from "../../components/page.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import type { Step } from "../orders/api.js";
import { readDocument } from "../orders/documents.js";
import { LoadedPages } from "../orders/load_more.js";
import { MESSAGES } from "./messages.js";

const TONES = {
  sent: "info",
  arrived: "success",
  discrepancy: "warning",
  partlyCancelled: "warning",
  cancelled: "neutral",
} satisfies Record<string, Tone>;

/** The member's despatch advices, and what became of each. */
export function Shipments(): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const [{ member }, memberName] = [useUser(), useMemberNames()];
  const query = useInfiniteQuery({
    queryKey: ["shipments"],
    queryFn: ({ pageParam }) =>
      body(api.GET("/v1/orders", { params: { query: pageParam ? { before: pageParam } : {} } })),
    initialPageParam: "",
    getNextPageParam: ({ next }) => next?.toString(),
  });
  const toRows = (steps: Step[]) =>
    steps
      .filter((step) => step.step === "despatch-advice" && step.member === member)
      .map((advice) => ({ ...advice, status: statusOf(advice, steps) }));
  return (
    <Page title={t("shipments")} parent={{ path: "/ship", label: t("shipping") }}>
      <LoadedPages query={query}>
        {(pages) => (
          <DataTable
            rows={toRows(pages.flatMap(({ steps }) => steps))}
            rowKey={({ index }) => index}
            empty={t("noShipments")}
            columns={[
              { title: t("date"), width: 120, value: ({ day }) => day },
              {
                title: t("recipient"),
                value: ({ counterparty }) => memberName(counterparty),
                render: ({ trade, counterparty }) => <Link to={paths.order(trade)}>{memberName(counterparty)}</Link>,
              },
              { title: t("items"), align: "right", value: (advice) => readDocument(advice).codes.length || null },
              {
                title: common("status"),
                value: ({ status }) => t(status),
                render: ({ status }) => <StatusTag tone={TONES[status]}>{t(status)}</StatusTag>,
              },
            ]}
          />
        )}
      </LoadedPages>
    </Page>
  );
}

function statusOf(advice: Step, steps: Step[]): keyof typeof TONES {
  const answers = steps.filter(
    ({ follows, member }) => follows === advice.trade && [advice.member, advice.counterparty].includes(member),
  );
  const withdrawn = answers.reduce((sum, step) => sum + (readDocument(step).withdrawn ?? 0), 0);
  if (withdrawn > 0) return withdrawn < readDocument(advice).codes.length ? "partlyCancelled" : "cancelled";
  const delivery = answers.find(({ step }) => step === "delivery");
  if (
    steps.some(
      ({ step, follows }) => step === "discrepancy" && (follows === advice.trade || follows === delivery?.trade),
    )
  )
    return "discrepancy";
  return delivery ? "arrived" : "sent";
}

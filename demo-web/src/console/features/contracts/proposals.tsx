// Node contracts' actions that wait for a person.

import { useQuery } from "@tanstack/react-query";
import { App, Button, Card, Flex, Form, Grid, Input } from "antd";
import { type ReactNode, useState } from "react";
import { Link } from "react-router";
import { api, body, type Schema } from "../../api/client.js";
import type { Operation } from "../../api/operations.js";
import { type Override, overrideHeaders } from "../../api/override.js";
import { localText, useMemberNames } from "../../api/queries.js";
import { type User, useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { ErrorAlert } from "../../components/error_alert.js";
import { FormDialog } from "../../components/form_dialog.js";
import type { Todo } from "../../feature.js";
import { COMMON } from "../../i18n/common.js";
import { formatAmount, formatPrice, formatTime, withCurrency } from "../../i18n/format.js";
import { type Language, useLanguage } from "../../i18n/language.js";
import { translator, useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { useLineNames } from "../orders/api.js";
import { MESSAGES as ORDERS } from "../orders/messages.js";
import { MESSAGES } from "./messages.js";

type Proposal = Schema<"ContractProposal">;

interface DialogProps {
  proposal: Proposal;
  onClose: () => void;
}

const loadProposals = async (): Promise<Proposal[]> => (await body(api.GET("/v1/contract-proposals"))).proposals;

/** The operation that a person must be allowed, to decide a proposal. */
const OPERATIONS: Record<Proposal["action"], Operation> = {
  order: "post /v1/purchase-orders",
  call: "post /v1/contracts/{contract}/call",
  quarantine: "post /v1/packs/quarantine",
};

const mayDecide = (user: User, { action }: Proposal): boolean =>
  user.may("post /v1/contract-proposals/{number}/accept") && user.may(OPERATIONS[action]);

/** Lists one dashboard task for each contract with proposals that the user can decide. */
export async function loadProposalTodos(user: User, language: Language): Promise<Todo[]> {
  const [t, proposals] = [
    translator(MESSAGES, language),
    (await loadProposals()).filter((proposal) => mayDecide(user, proposal)),
  ];
  const oldest = proposals.filter(
    ({ contract }, index) => proposals.findIndex((other) => other.contract === contract) === index,
  );
  return oldest.map(({ contract, title, time_ms: sinceMs }) => {
    const count = proposals.filter((proposal) => proposal.contract === contract).length;
    return {
      severity: "warning",
      kind: t("contract"),
      task: t("todo", { count, name: localText(title, language) }),
      path: "/contracts",
      sinceMs,
      count,
    };
  });
}

/** The open proposals of all contracts, or only of `contract`. Shows nothing if there are none. */
export function Proposals({ contract }: { contract?: string }): ReactNode {
  const [t, common, language, user] = [useMessages(MESSAGES), useMessages(COMMON), useLanguage(), useUser()];
  const query = useQuery({ queryKey: ["contract-proposals"], queryFn: loadProposals, refetchInterval: REFRESH_MS });
  const { md: isWide } = Grid.useBreakpoint();
  const [dialog, setDialog] = useState<{ proposal: Proposal; isAccepting: boolean }>();
  const proposals = query.isSuccess
    ? query.data.filter((proposal) => contract === undefined || proposal.contract === contract)
    : [];
  const showDecision = (proposal: Proposal): ReactNode =>
    mayDecide(user, proposal) ? (
      <Flex gap="small">
        <Button size="small" onClick={() => setDialog({ proposal, isAccepting: true })}>
          {t("accept")}
        </Button>
        <Button size="small" type="link" onClick={() => setDialog({ proposal, isAccepting: false })}>
          {t("decline")}
        </Button>
      </Flex>
    ) : (
      <span className="secondary">{t(`decider.${proposal.action}`)}</span>
    );
  const showText = (proposal: Proposal): ReactNode => (
    <Flex vertical gap={4}>
      {localText(proposal.text, language)}
      <Flex className="secondary" gap="small" wrap>
        {contract === undefined && (
          <Link to={paths.contract(proposal.contract)}>{localText(proposal.title, language)}</Link>
        )}
        <span>{formatTime(proposal.time_ms)}</span>
      </Flex>
      {!isWide && showDecision(proposal)}
    </Flex>
  );
  const Dialog = dialog?.isAccepting ? AcceptDialog : DeclineDialog;
  return (
    <>
      <ErrorAlert error={query.error} onRetry={() => void query.refetch()} />
      {proposals.length > 0 && (
        <Card size="small" title={<h2>{t("proposals")}</h2>}>
          <DataTable
            rows={proposals}
            rowKey={({ number }) => number}
            empty=""
            hasCard={false}
            hasFilter={proposals.length > PAGE_SIZE}
            pageSize={PAGE_SIZE}
            columns={[
              { title: t("proposal"), value: ({ text }) => localText(text, language), render: showText },
              isWide === true && { title: common("actions"), width: 200, render: showDecision },
            ]}
          />
        </Card>
      )}
      {dialog && <Dialog proposal={dialog.proposal} onClose={() => setDialog(undefined)} />}
    </>
  );
}

function AcceptDialog({ proposal: { number, action, text, order }, onClose }: DialogProps): ReactNode {
  const [t, orders, language, { message }] = [useMessages(MESSAGES), useMessages(ORDERS), useLanguage(), App.useApp()];
  const accept = async (_values: object, override?: Override): Promise<void> => {
    const entry = await body(
      api.POST("/v1/contract-proposals/{number}/accept", {
        params: { path: { number: String(number) } },
        headers: overrideHeaders(override),
        body: {},
      }),
    );
    void message.success(entry.order ? orders("placed", { number: entry.order }) : t("accepted"));
  };
  return (
    <FormDialog
      title={t("acceptTitle")}
      submitLabel={t(`accept.${action}`)}
      width={order ? 640 : 520}
      onSubmit={accept}
      onClose={onClose}
    >
      <p>{localText(text, language)}</p>
      {order && <ProposedOrder order={order} />}
    </FormDialog>
  );
}

function ProposedOrder({ order: { supplier, lines, currency } }: { order: Schema<"ProposedOrder"> }): ReactNode {
  const [t, orders, common] = [useMessages(MESSAGES), useMessages(ORDERS), useMessages(COMMON)];
  const [lineName, memberName] = [useLineNames(lines), useMemberNames()];
  const money = (formatted: string): string => withCurrency(formatted, currency);
  const [hasPrices, name] = [
    lines.some(({ price }) => price !== null),
    typeof supplier.member === "number" ? memberName(supplier.member) : (supplier.name ?? ""),
  ];
  return (
    <div className="spaced">
      <p>
        <strong>{t("labelled", { label: common("supplier"), value: name })}</strong>
      </p>
      <DataTable
        rows={lines}
        rowKey={({ product }) => product}
        empty=""
        hasCard={false}
        hasFilter={false}
        columns={[
          { title: common("medicine"), render: lineName },
          { title: orders("packs"), align: "right", render: ({ ordered }) => ordered },
          hasPrices && {
            title: orders("price"),
            align: "right",
            render: ({ price }) => money(formatPrice(price, currency)),
          },
          hasPrices && {
            title: orders("amount"),
            align: "right",
            render: ({ amount }) => money(formatAmount(amount, currency)),
          },
        ]}
      />
      {typeof supplier.member !== "number" && <p className="secondary">{orders("outsideHint")}</p>}
    </div>
  );
}

function DeclineDialog({ proposal: { number, text }, onClose }: DialogProps): ReactNode {
  const [t, language] = [useMessages(MESSAGES), useLanguage()];
  const decline = ({ reason }: { reason?: string }): Promise<unknown> =>
    api.POST("/v1/contract-proposals/{number}/decline", {
      params: { path: { number: String(number) } },
      body: { reason: reason?.trim() || null },
    });
  return (
    <FormDialog
      title={t("declineTitle")}
      submitLabel={t("decline")}
      success={t("declined")}
      onSubmit={decline}
      onClose={onClose}
    >
      <p>{localText(text, language)}</p>
      <Form.Item name="reason" label={t("declineReason")}>
        <Input maxLength={200} autoComplete="off" />
      </Form.Item>
    </FormDialog>
  );
}

const PAGE_SIZE = 10;
const REFRESH_MS = 15_000;

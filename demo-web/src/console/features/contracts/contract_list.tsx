import { Button, Card, Flex, Grid } from "antd";
import { type ReactNode, useState } from "react";
import { Link } from "react-router";
import type { Schema } from "../../api/client.js";
import { localText, useMemberNames } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { DataTable } from "../../components/data_table.js";
import { Code as Monospace, LinkButton, StatusTag } from "../../components/display.js";
import { Loaded } from "../../components/error_alert.js";
import { Page } from "../../components/page.js";
import { COMMON } from "../../i18n/common.js";
import { formatNumber } from "../../i18n/format.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { ChangeResult } from "../members/changes.js";
import {
  type Code,
  type Contract,
  formPath,
  mayFollow,
  mayFreeze,
  shortHash,
  titleOf,
  useContracts,
  useSuccessors,
} from "./api.js";
import { FollowDialog, FreezeDialog, UploadDialog } from "./dialogs.js";
import { ContractStatus } from "./labels.js";
import { MESSAGES } from "./messages.js";
import { ParameterSummary } from "./parameters.js";
import { Proposals } from "./proposals.js";

/** Open proposals, the member's contracts, the code that can be switched on, and other members' contracts. */
export function ContractList(): ReactNode {
  const [t, user, query] = [useMessages(MESSAGES), useUser(), useContracts()];
  const [isUploading, setUploading] = useState(false);
  const [freezing, setFreezing] = useState<Code>();
  const [approval, setApproval] = useState<Schema<"ApprovalRequest">>();
  const actions = (
    <>
      {user.may("post /v1/approvals") && <LinkButton to="/approvals">{t("approvals")}</LinkButton>}
      {user.may("post /v1/contract-code") && <Button onClick={() => setUploading(true)}>{t("upload")}</Button>}
    </>
  );
  return (
    <Page title={t("contracts")} actions={actions}>
      <span className="secondary">{t("intro")}</span>
      <ChangeResult result={approval} />
      <Proposals />
      <Loaded query={query}>
        {({ contracts, others, available }) => (
          <>
            <Card size="small" title={<h2>{t("own")}</h2>}>
              <ContractTable contracts={contracts} />
            </Card>
            <Card size="small" title={<h2>{t("available")}</h2>}>
              <div className="contract-codes">
                {available.map((code) => (
                  <CodeCard
                    key={code.hash}
                    code={code}
                    isInUse={contracts.some(
                      (contract) => contract.code.hash === code.hash && contract.status !== "off",
                    )}
                    onFreeze={setFreezing}
                  />
                ))}
              </div>
            </Card>
            {others.length > 0 && (
              <Card size="small" title={<h2>{t("others")}</h2>}>
                <ContractTable contracts={others} hasOwner />
              </Card>
            )}
          </>
        )}
      </Loaded>
      {isUploading && <UploadDialog onApproval={setApproval} onClose={() => setUploading(false)} />}
      {freezing && <FreezeDialog code={freezing} onApproval={setApproval} onClose={() => setFreezing(undefined)} />}
    </Page>
  );
}

function ContractTable({ contracts, hasOwner = false }: { contracts: Contract[]; hasOwner?: boolean }): ReactNode {
  const [t, common, language] = [useMessages(MESSAGES), useMessages(COMMON), useLanguage()];
  const [user, memberName, isWide] = [useUser(), useMemberNames(), Grid.useBreakpoint().md === true];
  const [following, setFollowing] = useState<Contract>();
  const successorOf = useSuccessors();
  const showName = (contract: Contract): ReactNode => {
    const [{ id, code, node }, successor] = [contract, successorOf(contract)];
    return (
      <>
        <Link to={paths.contract(id)}>{titleOf(code, language)}</Link>
        <div className="secondary">
          {[t("numbered", { id }), node ? t(node.is_automatic ? "automatic" : "asksFirst") : t("onLedger")].join(" · ")}
        </div>
        {successor && <div>{t("replacedBy", { id: successor })}</div>}
      </>
    );
  };
  const showFollow = (contract: Contract): ReactNode =>
    mayFollow(user, contract) && (
      <Button size="small" onClick={() => setFollowing(contract)}>
        {t(contract.owner === user.member ? "switchOn" : "follow")}
      </Button>
    );
  return (
    <>
      <DataTable
        rows={contracts}
        rowKey={({ id }) => id}
        empty={t("noContracts")}
        hasCard={false}
        hasFilter={contracts.length > PAGE_SIZE}
        pageSize={PAGE_SIZE}
        columns={[
          { title: t("contract"), value: ({ code }) => titleOf(code, language), render: showName },
          isWide && {
            title: t("parameters"),
            render: ({ code, parameters }) => (
              <ParameterSummary form={code.manifest?.parameters ?? []} values={parameters} />
            ),
          },
          hasOwner && { title: t("owner"), value: ({ owner }) => memberName(owner) },
          isWide && {
            title: t("runs"),
            align: "right",
            value: ({ runs }) => runs,
            render: ({ runs, node }) => (node ? formatNumber(runs) : t("acceptedCount", { count: runs })),
          },
          (!hasOwner || contracts.some(({ code }) => code.is_frozen)) && {
            title: common("status"),
            render: (contract) => (!hasOwner || contract.code.is_frozen) && <ContractStatus contract={contract} />,
          },
          contracts.some((contract) => mayFollow(user, contract)) && { title: common("actions"), render: showFollow },
        ]}
      />
      {following && <FollowDialog contract={following} onClose={() => setFollowing(undefined)} />}
    </>
  );
}

function CodeCard({
  code,
  isInUse,
  onFreeze,
}: {
  code: Code;
  isInUse: boolean;
  onFreeze: (code: Code) => void;
}): ReactNode {
  const [t, language, user] = [useMessages(MESSAGES), useLanguage(), useUser()];
  const { manifest, is_frozen: isFrozen } = code;
  // A member runs a node contract's code only once.
  const maySetUp = user.may("post /v1/contracts") && !(isInUse && manifest?.node);
  const formLabel = maySetUp
    ? isInUse
      ? "addAnother"
      : "setUp"
    : !user.may("post /v1/contracts") && user.may("post /v1/contract-trials") && "try";
  return (
    <Card size="small" role="group" aria-label={titleOf(code, language)}>
      <Flex gap="small" align="center" wrap>
        <h3>{titleOf(code, language)}</h3>
        {code.is_standard && <StatusTag tone="info">{t("standard")}</StatusTag>}
        {isInUse && !isFrozen && <StatusTag tone="success">{t("inUse")}</StatusTag>}
        {isFrozen && <StatusTag tone="error">{t("status.frozen")}</StatusTag>}
      </Flex>
      <p>{manifest ? localText(manifest.description, language) : t("noManifest")}</p>
      <Flex justify="space-between" align="center" gap="small" wrap>
        <span className="secondary">
          {manifest && `${t(manifest.node ? "onNode" : "onLedger")} · `}
          <Monospace>{shortHash(code)}</Monospace>
        </span>
        <Flex gap="small">
          {mayFreeze(user, code) && (
            <Button type="text" danger={!isFrozen} onClick={() => onFreeze(code)}>
              {t(isFrozen ? "unfreeze" : "freeze")}
            </Button>
          )}
          {manifest && !isFrozen && formLabel && <LinkButton to={formPath(code)}>{t(formLabel)}</LinkButton>}
        </Flex>
      </Flex>
    </Card>
  );
}

const PAGE_SIZE = 10;

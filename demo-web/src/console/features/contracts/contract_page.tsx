import { useQuery } from "@tanstack/react-query";
import { Alert, Button, Card, Descriptions } from "antd";
import { type ReactNode, useState } from "react";
import { Link, useParams } from "react-router";
import { downloadFile } from "../../api/files.js";
import { localText, useMemberNames } from "../../api/queries.js";
import { useUser } from "../../auth/user.js";
import { Code, LinkButton } from "../../components/display.js";
import { ErrorAlert, Loaded } from "../../components/error_alert.js";
import { Page } from "../../components/page.js";
import { COMMON } from "../../i18n/common.js";
import { formatNumber } from "../../i18n/format.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { Activity } from "./activity.js";
import {
  type Contract,
  formPath,
  isLedgerPart,
  loadContract,
  mayFollow,
  shortHash,
  titleOf,
  useSuccessors,
} from "./api.js";
import { FollowDialog, LeaveDialog } from "./dialogs.js";
import { ContractStatus, useTriggerNames } from "./labels.js";
import { MESSAGES } from "./messages.js";
import { ParameterList } from "./parameters.js";
import { Proposals } from "./proposals.js";
import { Queries } from "./queries.js";
import { State } from "./state.js";

/** One contract: its parameters, what it did, its queries and its state. */
export function ContractPage(): ReactNode {
  const [t, language] = [useMessages(MESSAGES), useLanguage()];
  const { id = "" } = useParams();
  const query = useQuery({ queryKey: ["contract", id], queryFn: () => loadContract(id) });
  return (
    <Page
      title={query.data ? titleOf(query.data.code, language) : t("contract")}
      parent={{ path: "/contracts", label: t("contracts") }}
      actions={query.isSuccess && <Actions key={id} contract={query.data} />}
    >
      <Loaded query={query}>{(contract) => <Details key={id} contract={contract} />}</Loaded>
    </Page>
  );
}

function Actions({ contract }: { contract: Contract }): ReactNode {
  const [t, user] = [useMessages(MESSAGES), useUser()];
  const [dialog, setDialog] = useState<"follow" | "leave">();
  const { id, code, status, owner } = contract;
  const isOn = status !== "off" && !isLedgerPart(contract);
  const hasSettings = Boolean(code.manifest?.parameters.length) || contract.node !== null;
  return (
    <>
      {isOn && user.may("post /v1/contracts/{contract}/leave") && (
        <Button danger onClick={() => setDialog("leave")}>
          {t("switchOff")}
        </Button>
      )}
      {isOn && hasSettings && !code.is_frozen && user.may("post /v1/contracts") && (
        <LinkButton type="primary" to={formPath(code, id)}>
          {t("change")}
        </LinkButton>
      )}
      {mayFollow(user, contract) && (
        <Button type="primary" onClick={() => setDialog("follow")}>
          {t(owner === user.member ? "switchOn" : "follow")}
        </Button>
      )}
      {dialog === "follow" && <FollowDialog contract={contract} onClose={() => setDialog(undefined)} />}
      {dialog === "leave" && <LeaveDialog contract={contract} onClose={() => setDialog(undefined)} />}
    </>
  );
}

function Details({ contract }: { contract: Contract }): ReactNode {
  const t = useMessages(MESSAGES);
  const {
    id,
    code: { hash, manifest, is_frozen: isFrozen },
    parameters,
    node,
    predecessor,
  } = contract;
  const successor = useSuccessors()(contract);
  return (
    <>
      {isFrozen && <Alert type="error" showIcon title={t("frozen")} description={t("frozenDetail")} />}
      {successor && (
        <Alert
          type="info"
          showIcon
          title={<Link to={paths.contract(successor)}>{t("replacedBy", { id: successor })}</Link>}
        />
      )}
      <Facts contract={contract} />
      {manifest && manifest.parameters.length > 0 && !isLedgerPart(contract) && (
        <Card size="small" title={<h2>{t("parameters")}</h2>}>
          <ParameterList form={manifest.parameters} values={parameters} />
        </Card>
      )}
      {node && <Proposals contract={id} />}
      <Activity
        contract={id}
        empty={predecessor && !node ? t("earlierActivity", { id: predecessor }) : t("noActivity")}
      />
      {manifest && manifest.queries.length > 0 && !isFrozen && <Queries contract={id} queries={manifest.queries} />}
      <State
        contract={id}
        codeHash={hash}
        title={t(node ? "nodeState" : "state")}
        empty={t(node ? "noNodeState" : "noState")}
      />
      {node?.ledger_part && (
        <State contract={node.ledger_part} codeHash={hash} title={t("ledgerState")} empty={t("noState")} />
      )}
    </>
  );
}

function Facts({ contract }: { contract: Contract }): ReactNode {
  const [t, common, language] = [useMessages(MESSAGES), useMessages(COMMON), useLanguage()];
  const [memberName, triggerNames] = [useMemberNames(), useTriggerNames()];
  const [error, setError] = useState<unknown>();
  const { id, code, node, owner, followers, predecessor, runs } = contract;
  const { manifest } = code;
  const save = (): void =>
    void downloadFile(`${manifest?.name ?? shortHash(code)}.wasm`, `/v1/contract-code/${code.hash}`).then(
      () => setError(undefined),
      setError,
    );
  const facts: [string, ReactNode][] = [
    [common("status"), <ContractStatus key="status" contract={contract} />],
    [t("number"), id],
    [t("place"), t(node ? "onNode" : "onLedger")],
    [t("triggers"), manifest && (isLedgerPart(contract) ? t("onlyCalls") : triggerNames(manifest))],
    [
      t("mode"),
      node && (node.is_automatic ? t("sentToday", { sent: node.sent_today, limit: node.daily_limit }) : t("asksFirst")),
    ],
    [t("owner"), !node && memberName(owner)],
    [t("followers"), !node && contract.is_shared && (followers.map(memberName).join(" · ") || t("none"))],
    [t(node ? "runs" : "acceptedEvents"), formatNumber(runs)],
    [
      t("predecessor"),
      predecessor && <Link to={paths.contract(predecessor)}>{t("numbered", { id: predecessor })}</Link>,
    ],
    [
      t("code"),
      <>
        <span title={code.hash}>
          <Code>{shortHash(code)}</Code>
        </span>
        <Button type="link" size="small" onClick={save}>
          {t("download")}
        </Button>
      </>,
    ],
  ];
  return (
    <Card size="small">
      <p>{manifest ? localText(manifest.description, language) : t("noManifest")}</p>
      <Descriptions
        size="small"
        layout="vertical"
        colon={false}
        column={{ xs: 1, sm: 2, md: 3, lg: 4, xl: 4, xxl: 4 }}
        items={facts
          .filter(([, value]) => Boolean(value))
          .map(([label, value]) => ({ label, children: <div>{value}</div> }))}
      />
      <ErrorAlert error={error} />
    </Card>
  );
}

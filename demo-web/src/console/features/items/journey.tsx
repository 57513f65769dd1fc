import {
  BarcodeOutlined,
  CheckOutlined,
  ExclamationOutlined,
  HomeOutlined,
  InboxOutlined,
  SafetyCertificateFilled,
  SwapOutlined,
  TruckOutlined,
  UserOutlined,
} from "@ant-design/icons";
import type { UseQueryResult } from "@tanstack/react-query";
import { Alert, Button } from "antd";
import type { ReactNode } from "react";
import { Link } from "react-router";
import { download } from "../../../shared/download.js";
import { queryClient } from "../../api/queries.js";
import { COMMON } from "../../i18n/common.js";
import { formatDate, formatNumber } from "../../i18n/format.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { Section } from "./display.js";
import { type Step, useSteps } from "./history.js";
import type { Item } from "./lookup.js";
import { MESSAGES } from "./messages.js";
import { isSameHistory, type Proof } from "./proof.js";

/** An item's way from the manufacturer, as a picture. It is grey until the browser has verified it. */
export function Journey({ item, proof }: { item: Item; proof: UseQueryResult<Proof> }): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const stops = merge(useSteps(item.history, item.quantity_left));
  const { timeline, bundle, verdict } = proof.isSuccess ? proof.data : {};
  const isProved = Boolean(timeline && isSameHistory(timeline, item.history));
  const height = Number(verdict?.axes.height);
  const save = (): void =>
    download(
      `${(item.serial ?? item.sscc ?? "").replace(/\W/g, "_")}.mpbundle`,
      "application/vnd.medproof.bundle",
      new Uint8Array(bundle ?? []),
    );
  return (
    <Section
      title={t("journey")}
      extra={
        isProved && (
          <Button size="small" onClick={save}>
            {t("saveProof")}
          </Button>
        )
      }
    >
      <ol className={isProved ? "journey" : "journey journey-unproved"}>
        {stops.map(({ step: { entry, position, name, actor, details }, count }) => (
          <li key={position} className={`journey-${TONES[entry.kind] ?? "normal"}`}>
            <span className="stop" aria-hidden>
              {TONES[entry.kind] ? <ExclamationOutlined /> : (ICONS[entry.kind] ?? <SwapOutlined />)}
            </span>
            <strong>{name}</strong>
            <span className="secondary">{actor}</span>
            <span className="secondary">{count > 1 ? t("times", { count }) : details}</span>
            <span className="secondary">{formatDate(entry.time_ms)}</span>
          </li>
        ))}
      </ol>
      {isProved && (
        <div>
          <span className="item-proved">
            <SafetyCertificateFilled aria-hidden /> {t("proved")} ·{" "}
            <Link to={paths.block(height)}>{t("block", { height: formatNumber(height) })}</Link>
          </span>
          <div className="secondary">{t("provedScope")}</div>
        </div>
      )}
      {!isProved &&
        (proof.isFetching ? (
          <div role="status" aria-busy className="secondary">
            {t("proving")}
          </div>
        ) : (
          <Alert
            type={timeline ? "error" : "warning"}
            showIcon
            title={t(timeline ? "differs" : "unproved")}
            description={t("unprovedDetail")}
            action={<Button onClick={() => void queryClient.invalidateQueries()}>{common("retry")}</Button>}
          />
        ))}
    </Section>
  );
}

/** Merges a run of equal steps, such as daily doses from one pack, into its last one. */
function merge(steps: Step[]): { step: Step; count: number }[] {
  const stops: { step: Step; count: number }[] = [];
  for (const step of steps) {
    const last = stops.at(-1);
    if (last?.step.name === step.name && last.step.actor === step.actor)
      Object.assign(last, { step, count: last.count + 1 });
    else stops.push({ step, count: 1 });
  }
  return stops;
}

const ICONS: Record<string, ReactNode> = {
  "pack-register": <BarcodeOutlined />,
  "pack-record": <BarcodeOutlined />,
  aggregate: <InboxOutlined />,
  disaggregate: <InboxOutlined />,
  dissolve: <InboxOutlined />,
  ship: <TruckOutlined />,
  "ship-outside": <TruckOutlined />,
  return: <TruckOutlined />,
  receive: <HomeOutlined />,
  release: <CheckOutlined />,
  unlock: <CheckOutlined />,
  dispense: <UserOutlined />,
  "dispense-partly": <UserOutlined />,
};

const TONES: Record<string, "warning" | "error"> = {
  lock: "warning",
  quarantine: "warning",
  reading: "error",
  stolen: "error",
  destroy: "error",
};

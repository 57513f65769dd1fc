import { DownloadOutlined } from "@ant-design/icons";
import { useMutation } from "@tanstack/react-query";
import { Alert, Button, Flex } from "antd";
import { type ReactNode, useState } from "react";
import { isSameEdition } from "@medproof/verify/ui/leaflet/edition.js";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, body, type Schema } from "../../api/client.js";
import { downloadFile } from "../../api/files.js";
import { DataTable } from "../../components/data_table.js";
import { Code, LinkButton, StatusTag } from "../../components/display.js";
import { ErrorAlert, Loaded } from "../../components/error_alert.js";
import { FormDialog } from "../../components/form_dialog.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { Section } from "../items/display.js";
import { type LeafletSummary, useLeaflets } from "./api.js";
import { editionText, publisherName, versionText } from "./labels.js";
import { LeafletDialog } from "./leaflet_dialog.js";
import { MESSAGES } from "./messages.js";

/** A medicine's current leaflets, and then the former ones. */
export function LeafletList({ medicine }: { medicine: Schema<"MedicineOverview"> }): ReactNode {
  const [t, common, language] = [useMessages(MESSAGES), useMessages(COMMON), useLanguage()];
  const { product } = medicine;
  const query = useLeaflets(product);
  const { leaflets = [], may_publish: mayPublish = false } = query.data ?? {};
  const [opened, setOpened] = useState<LeafletSummary>();
  const [toWithdraw, setToWithdraw] = useState<LeafletSummary>();
  const current = leaflets.filter(isCurrent);
  const siblings = (leaflet: LeafletSummary): LeafletSummary[] =>
    current.filter((other) => other.version !== leaflet.version && isSameEdition(leaflet, other));
  const actions = (leaflet: LeafletSummary): ReactNode =>
    isCurrent(leaflet) && (
      <Flex gap="small" wrap>
        <Button size="small" onClick={() => setOpened(leaflet)}>
          {t("read")}
        </Button>
        {mayPublish && (
          <Button size="small" danger onClick={() => setToWithdraw(leaflet)}>
            {t("withdraw")}
          </Button>
        )}
      </Flex>
    );
  return (
    <Section
      title={t("leaflets")}
      extra={
        mayPublish && (
          <LinkButton size="small" to={paths.newLeaflet(product)}>
            {t("publishLeaflet")}
          </LinkButton>
        )
      }
    >
      <Loaded query={query}>
        {() =>
          leaflets.length === 0 ? (
            <span className="secondary">{t("empty")}</span>
          ) : (
            <DataTable
              rows={[...current, ...leaflets.filter((leaflet) => !isCurrent(leaflet))]}
              rowKey={({ version }) => version}
              empty=""
              hasCard={false}
              hasFilter={false}
              pageSize={10}
              tableProps={{ className: "leaflet-table" }}
              columns={[
                { title: t("version"), width: 70, render: ({ version }) => version },
                { title: common("status"), render: (leaflet) => <Status leaflet={leaflet} /> },
                { title: t("edition"), render: (leaflet) => editionText(leaflet, language) },
                {
                  title: t("batches"),
                  render: (leaflet) => (
                    <Batches lots={leaflet.lots} hasExceptions={isCurrent(leaflet) && siblings(leaflet).length > 0} />
                  ),
                },
                {
                  title: t("publisher"),
                  render: (leaflet) => (
                    <>
                      {publisherName(leaflet, language)}
                      <div className="secondary leaflet-day">{leaflet.day}</div>
                    </>
                  ),
                },
                {
                  title: t("files"),
                  render: ({ originals, version }) =>
                    originals.map((name, index) => <Original key={index} {...{ product, version, index, name }} />),
                },
                { title: common("actions"), render: actions },
              ]}
            />
          )
        }
      </Loaded>
      {opened && <LeafletDialog medicine={medicine} listed={opened} onClose={() => setOpened(undefined)} />}
      {toWithdraw && (
        <WithdrawDialog
          product={product}
          leaflet={toWithdraw}
          fallback={siblings(toWithdraw).find(({ lots }) => lots.length === 0)}
          onClose={() => setToWithdraw(undefined)}
        />
      )}
    </Section>
  );
}

const isCurrent = ({ status }: LeafletSummary): boolean => status === "current";

/** Shows the node's word for a version. It is never green, because only the reader verifies. */
function Status({ leaflet }: { leaflet: LeafletSummary }): ReactNode {
  const t = useMessages(MESSAGES);
  const status = isCurrent(leaflet) ? "current" : leaflet.status === "withdrawn" ? "withdrawn" : "replaced";
  return (
    <Flex gap={4} wrap>
      <StatusTag tone={status === "current" ? "info" : "neutral"}>{t(status)}</StatusTag>
      {leaflet.safety_change && <StatusTag tone="warning">{t("safetyChange")}</StatusTag>}
    </Flex>
  );
}

function Batches({ lots, hasExceptions }: { lots: string[]; hasExceptions: boolean }): ReactNode {
  const t = useMessages(MESSAGES);
  if (lots.length === 0) return t(hasExceptions ? "otherBatches" : "allBatches");
  const list = <Code>{lots.join(", ")}</Code>;
  return lots.length > MAX_LISTED_LOTS ? (
    <details>
      <summary>{t("batchCount", { count: lots.length })}</summary>
      {list}
    </details>
  ) : (
    list
  );
}

function Original({
  product,
  version,
  index,
  name,
}: {
  product: string;
  version: number;
  index: number;
  name: string;
}): ReactNode {
  const path = `/v1/leaflets/original?product=${encodeURIComponent(product)}&version=${version}&index=${index}`;
  const download = useMutation({ mutationFn: () => downloadFile(printable(name), path), meta: { skipReload: true } });
  return (
    <div>
      <Button
        type="link"
        className="leaflet-file"
        icon={<DownloadOutlined aria-hidden />}
        loading={download.isPending}
        onClick={() => download.mutate()}
      >
        {printable(name)}
      </Button>
      <ErrorAlert error={download.error} />
    </div>
  );
}

interface WithdrawDialogProps {
  product: string;
  leaflet: LeafletSummary;
  /** The leaflet that its batches get afterwards. */
  fallback: LeafletSummary | undefined;
  onClose: () => void;
}

function WithdrawDialog({ product, leaflet, fallback, onClose }: WithdrawDialogProps): ReactNode {
  const [t, language] = [useMessages(MESSAGES), useLanguage()];
  const submit = (): Promise<unknown> =>
    body(api.POST("/v1/leaflets/withdraw", { body: { product, version: leaflet.version } }));
  return (
    <FormDialog
      title={t("withdrawTitle")}
      submitLabel={t("withdraw")}
      success={t("withdrawDone")}
      isDangerous
      onSubmit={submit}
      onClose={onClose}
    >
      <p>
        <strong>{versionText(leaflet, language)}</strong>
      </p>
      <Alert className="spaced" type="warning" showIcon title={t("withdrawEffect")} />
      {fallback && leaflet.lots.length > 0 && <p>{t("withdrawFallback", { version: fallback.version })}</p>}
    </FormDialog>
  );
}

const MAX_LISTED_LOTS = 4;

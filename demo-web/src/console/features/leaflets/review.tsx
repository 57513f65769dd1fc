import type { LeafletNode } from "@medproof/verify";
import { useMutation } from "@tanstack/react-query";
import { Alert, App, Button, Checkbox, Descriptions, Flex } from "antd";
import { type ReactNode, useCallback, useEffect, useRef, useState } from "react";
import { leafletPreview } from "@medproof/verify/ui/leaflet/reader.js";
import { printable } from "@medproof/verify/ui/printable.js";
import { api, body, Refusal, type Schema } from "../../api/client.js";
import { Code, StatusTag } from "../../components/display.js";
import { ErrorAlert } from "../../components/error_alert.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { Section } from "../items/display.js";
import { editionText, publisherName, versionText } from "./labels.js";
import { MESSAGES, PUBLISH_MESSAGES } from "./messages.js";
import { ReaderHost } from "./reader_host.js";

type Preview = Schema<"LeafletPreview">;

interface ReviewProps {
  request: Schema<"NewLeaflet">;
  preview: Preview;
  onBack: () => void;
  /** Requests a new preview, after the medicine's leaflets have changed. */
  onRefresh: () => void;
  onPublished: () => void;
}

/** Shows a preview, and publishes exactly the request that it was made from. */
export function Review({ request, preview, onBack, onRefresh, onPublished }: ReviewProps): ReactNode {
  const [t, { message }] = [useMessages(PUBLISH_MESSAGES), App.useApp()];
  const [isCompared, setCompared] = useState(false);
  const [areWarningsAccepted, setWarningsAccepted] = useState(false);
  const isConfirmed = isCompared && (areWarningsAccepted || preview.warnings.length === 0);
  // A second click can arrive before the button shows that it is busy.
  const isSending = useRef(false);
  const publish = useMutation({
    mutationFn: () => body(api.POST("/v1/leaflets", { body: { ...request, confirmation: preview.confirmation } })),
    gcTime: 0,
    onSuccess: ({ version }) => {
      void message.success(t("published", { version }));
      onPublished();
    },
    onError: () => (isSending.current = false),
  });
  const send = (): void => {
    if (!isSending.current) publish.mutate();
    isSending.current = true;
  };
  // The focused button disappears with each step, so start again from the heading.
  useEffect(() => {
    focusHeading();
    return focusHeading;
  }, []);
  const isOutdated = publish.error instanceof Refusal && OUTDATED.includes(publish.error.told.code);
  return (
    <div className="leaflet-review">
      <Section title={t("summary")}>
        <Flex vertical gap="middle">
          <Summary preview={preview} />
          {preview.warnings.length > 0 && (
            <Alert
              type="warning"
              showIcon
              title={t("warnings")}
              description={
                <ul>
                  {preview.warnings.map((warning) => (
                    <li key={warning}>{warning}</li>
                  ))}
                </ul>
              }
            />
          )}
          {preview.warnings.length > 0 && (
            <Checkbox checked={areWarningsAccepted} onChange={({ target }) => setWarningsAccepted(target.checked)}>
              {t("acceptWarnings")}
            </Checkbox>
          )}
          <span className="secondary">{t("permanent")}</span>
          <Checkbox checked={isCompared} onChange={({ target }) => setCompared(target.checked)}>
            {t("compared")}
          </Checkbox>
          <ErrorAlert error={publish.error} />
          <Flex gap="small" wrap>
            {isOutdated ? (
              <Button type="primary" onClick={onRefresh}>
                {t("previewAgain")}
              </Button>
            ) : (
              <Button type="primary" disabled={!isConfirmed} loading={publish.isPending} onClick={send}>
                {t("publish")}
              </Button>
            )}
            <Button disabled={publish.isPending} onClick={onBack}>
              {t("back")}
            </Button>
          </Flex>
        </Flex>
      </Section>
      <Section title={t("patientView")}>
        <PatientView preview={preview} />
      </Section>
    </div>
  );
}

function Summary({ preview: { medicine, leaflet, replaces } }: { preview: Preview }): ReactNode {
  const [t, words, common, language] = [
    useMessages(PUBLISH_MESSAGES),
    useMessages(MESSAGES),
    useMessages(COMMON),
    useLanguage(),
  ];
  const hasLots = leaflet.lots.length > 0;
  const replaced = replaces.map((old) => (
    <div key={old.version}>
      {versionText(old, language)}
      <div className="secondary">
        {publisherName(old, language)} · <span className="leaflet-day">{old.day}</span>
      </div>
    </div>
  ));
  return (
    <Descriptions
      size="small"
      column={1}
      bordered
      styles={{ label: { width: "36%" } }}
      items={[
        { label: common("medicine"), children: <strong>{printable(medicine)}</strong> },
        { label: words("publisher"), children: publisherName(leaflet, language) },
        { label: words("edition"), children: editionText(leaflet, language) },
        { label: words("batches"), children: hasLots ? <Code>{leaflet.lots.join(", ")}</Code> : words("allBatches") },
        { label: t(hasLots ? "replacesPartly" : "replaces"), children: replaced.length > 0 ? replaced : t("nothing") },
        {
          label: words("safetyChange"),
          children: leaflet.safety_change ? <StatusTag tone="warning">{t("yes")}</StatusTag> : t("no"),
        },
        { label: words("files"), children: printable(leaflet.originals.join(", ")) },
      ]}
    />
  );
}

function PatientView({ preview }: { preview: Preview }): ReactNode {
  const language = useLanguage();
  const create = useCallback(() => {
    const { blocks, leaflet, pictures } = preview;
    const picture = async (hash: string): Promise<Uint8Array | null> => {
      const file = pictures.find(({ name }) => name === hash);
      return file ? Uint8Array.from(atob(file.content), (letter) => letter.charCodeAt(0)) : null;
    };
    return leafletPreview({
      language,
      blocks: blocks as LeafletNode[],
      textLanguage: leaflet.language,
      photo: leaflet.photo ?? null,
      picture,
    });
  }, [language, preview]);
  return <ReaderHost create={create} />;
}

const focusHeading = (): void => document.querySelector("h1")?.focus();

const OUTDATED = ["request.leaflet-unconfirmed", "rules.leaflet.outdated"];

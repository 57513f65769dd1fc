import type { Catalogue } from "@medproof/verify/explain";
import { useQuery } from "@tanstack/react-query";
import { Button, Modal } from "antd";
import { type ReactNode, useCallback, useState } from "react";
import { leafletReader, type Warning } from "@medproof/verify/ui/leaflet/reader.js";
import { once } from "../../../shared/once.js";
import { useCatalogueQuery } from "../../api/catalogue.js";
import type { Schema } from "../../api/client.js";
import { medicineName } from "../../api/queries.js";
import { Loaded } from "../../components/error_alert.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { useScanner } from "../../scanner/scanner.js";
import { createChecker } from "../items/proof.js";
import type { LeafletSummary } from "./api.js";
import { MESSAGES } from "./messages.js";
import { ReaderHost } from "./reader_host.js";
import { loadWarning } from "./recall_warning.js";

interface Subject {
  medicine: Pick<Schema<"Medicine">, "info" | "product">;
  lot?: string | undefined;
  /** A row of the medicine's list, which selects the language, market and batch. */
  listed?: LeafletSummary;
}

/** A button that opens the leaflet of a medicine or batch. */
export function LeafletButton(subject: Subject): ReactNode {
  const t = useMessages(MESSAGES);
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button onClick={() => setOpen(true)}>{t("readLeaflet")}</Button>
      {isOpen && <LeafletDialog {...subject} onClose={() => setOpen(false)} />}
    </>
  );
}

/** Loads and verifies the current leaflet, and shows it below any recall. Without `onScan`, the page keeps its scans. */
export function LeafletDialog({
  onScan,
  onClose,
  ...subject
}: Subject & { onScan?: () => void; onClose: () => void }): ReactNode {
  const [t, language, catalogue] = [useMessages(MESSAGES), useLanguage(), useCatalogueQuery()];
  const {
    medicine: { product },
    lot,
  } = subject;
  const recall = useQuery({
    queryKey: ["leaflet-warning", product, lot, language],
    queryFn: () => loadWarning(product, lot, language),
    gcTime: 0,
  });
  useScanner(onScan, "dialog");
  return (
    <Modal open className="leaflet-dialog" title={t("leaflet")} width={820} footer={null} onCancel={onClose}>
      <Loaded query={catalogue}>
        {(texts) => (
          <Loaded query={recall}>
            {(warning) => <VerifiedLeaflet {...subject} catalogue={texts} warning={warning} />}
          </Loaded>
        )}
      </Loaded>
    </Modal>
  );
}

function VerifiedLeaflet({
  medicine,
  listed,
  lot = listed?.lots[0],
  catalogue,
  warning,
}: Subject & { catalogue: Catalogue; warning: Warning | null }): ReactNode {
  const language = useLanguage();
  const [{ product }, name] = [medicine, medicineName(medicine, language)];
  const create = useCallback(() => {
    const checker = once(createChecker);
    return leafletReader({
      language,
      catalogue,
      medicine: name,
      edition: listed && { language: listed.language, market: listed.market },
      load: async (edition) => (await checker()).leaflet(product, { lot: lot ?? null, ...edition }),
      picture: async (hash) => (await checker()).leafletPicture(hash),
    });
  }, [catalogue, language, listed, lot, name, product]);
  return <ReaderHost create={create} warning={warning} />;
}

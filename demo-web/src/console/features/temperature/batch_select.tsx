import { useQuery } from "@tanstack/react-query";
import { Select } from "antd";
import type { ReactNode } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import { Loaded } from "../../components/error_alert.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { batchCode } from "../../scanner/codes.js";
import { batchOf, lineName, linesQuery, type StockLine } from "../stock/lines.js";
import { MESSAGES } from "./messages.js";

/** A pack, a case or a batch that a logger monitored. */
export interface Monitored {
  code: string;
  name: string;
}

/** Chooses one of the batches in stock. */
export function BatchSelect({ onSelect }: { onSelect: (batch: Monitored) => void }): ReactNode {
  const t = useMessages(MESSAGES);
  const language = useLanguage();
  const toOptions = (lines: StockLine[]): { value: string; label: string }[] =>
    [...new Map(lines.map((line) => [batchOf(line), line])).values()].map((line) => ({
      value: batchCode(line.product, line.lot),
      label: `${lineName(line, language)} · ${printable(line.lot)}`,
    }));
  return (
    <Loaded query={useQuery(linesQuery(language))}>
      {(lines) => (
        <Select
          className="batch-select"
          aria-label={t("chooseBatch")}
          placeholder={t("chooseBatch")}
          value={null}
          options={toOptions(lines)}
          showSearch={{ optionFilterProp: "label" }}
          onSelect={(_, { value, label }) => onSelect({ code: value, name: label })}
        />
      )}
    </Loaded>
  );
}

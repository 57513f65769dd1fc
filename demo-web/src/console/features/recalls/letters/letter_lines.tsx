import { Flex } from "antd";
import type { ReactNode } from "react";
import { Link } from "react-router";
import { printable } from "@medproof/verify/ui/printable.js";
import type { Schema } from "../../../api/client.js";
import { useUser } from "../../../auth/user.js";
import { useLanguage } from "../../../i18n/language.js";
import { useMessages } from "../../../i18n/messages.js";
import { paths } from "../../../paths.js";
import { Section } from "../../items/display.js";
import { coveredBatch, isWhollyCovered, type LetterDetails, mayChange } from "./api.js";
import { BatchDecision, MedicineDecision } from "./decisions.js";
import { lineName } from "./labels.js";
import { LineMatches } from "./line_matches.js";
import { MESSAGES } from "./messages.js";

/** A letter's lines with their stock, and the next step for each batch. */
export function LetterLines({ details }: { details: LetterDetails }): ReactNode {
  const t = useMessages(MESSAGES);
  const language = useLanguage();
  const { letter } = details;
  const mayDecide = mayChange(useUser(), letter);
  const batchActions = (batch: Schema<"MatchedBatch">): ReactNode => {
    const { product, lot, doubt } = batch;
    if (doubt && mayDecide) return <BatchDecision letter={letter} batch={batch} />;
    return isWhollyCovered(batch) && letter.status !== "lifted" ? (
      <Link to={paths.recall(product, lot)}>{t("collect")}</Link>
    ) : (
      <Link to={paths.batch(product, lot)}>{t("openBatch")}</Link>
    );
  };
  return letter.lines.map((line, index) => {
    const matches = details.matches[index];
    if (!matches) throw new TypeError("each line has its matches");
    // Another line may have settled this line's doubt.
    const batches = matches.batches.filter((batch) => !batch.doubt || !coveredBatch(details, batch));
    return (
      <Section key={index} title={`${t("line", { number: index + 1 })} · ${lineName(line, matches, language)}`}>
        <Flex vertical gap="small">
          <LineMatches
            line={line}
            matches={{ ...matches, batches }}
            medicineActions={(medicine) =>
              mayDecide && <MedicineDecision letter={letter} line={index} medicine={medicine} />
            }
            batchActions={batchActions}
          />
          {(line.medicine || line.text) && (
            <details className="letter-text">
              <summary>{t("asEntered")}</summary>
              {printable(`${line.medicine} ${line.text}`.replace(/\s+/g, " "))}
            </details>
          )}
        </Flex>
      </Section>
    );
  });
}

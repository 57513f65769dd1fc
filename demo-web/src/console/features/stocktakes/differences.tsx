import { Button, Card } from "antd";
import type { ReactNode } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import type { Answered } from "../../../shared/hospital/node.js";
import type { Schema } from "../../api/client.js";
import { useMedicineNames } from "../../api/queries.js";
import { DataTable } from "../../components/data_table.js";
import { Code, StatusTag, type Tone } from "../../components/display.js";
import { formatUnits, quantityText, WHOLE_PACKS } from "../../components/quantity.js";
import { COMMON } from "../../i18n/common.js";
import { formatNumber, formatTime } from "../../i18n/format.js";
import { type Language, useLanguage } from "../../i18n/language.js";
import { translate, useMessages } from "../../i18n/messages.js";
import { useLocationNames } from "../stock/queries.js";
import { DIFFERENCES, MESSAGES, OUTCOMES } from "./messages.js";

type Difference = Schema<"StocktakeDifference">;

/** The number of differences in one request. Before the first scan, every pack at the location is one. */
export const BLOCK_SIZE = 1_000;

const TONES: Record<Schema<"StocktakeOutcome">, Tone> = {
  pending: "warning",
  adjusted: "success",
  moved: "success",
  quarantined: "warning",
  "written-off": "neutral",
  superseded: "neutral",
  refused: "error",
  "follow-up": "error",
};

/** The differences between the count and the books, starting at `offset`. After approval, each has its outcome. */
export function Differences({
  report,
  offset,
  onOffset,
}: {
  report: Schema<"StocktakeReport">;
  offset: number;
  onOffset: (offset: number) => void;
}): ReactNode {
  const [t, common, kinds, outcomes] = [
    useMessages(MESSAGES),
    useMessages(COMMON),
    useMessages(DIFFERENCES),
    useMessages(OUTCOMES),
  ];
  const language = useLanguage();
  const { differences, total, status } = report;
  const [nameOf, locationOf] = [useMedicineNames(differences.map(({ product }) => product)), useLocationNames()];
  const kindOf = ({ kind, booked_ward: ward }: Difference): string =>
    kind === "misplaced" ? t("bookedAt", { location: locationOf(ward) }) : kinds(kind);
  const outcomeOf = ({ outcome, problem }: Difference): ReactNode =>
    outcome && (
      <>
        <StatusTag tone={TONES[outcome]}>{outcomes(outcome)}</StatusTag>{" "}
        {printable((problem as Answered | null | undefined)?.title ?? "")}
      </>
    );
  const last = offset + differences.length;
  const blocks = (offset > 0 || last < total) && (
    <>
      <span className="secondary">
        {t("block", { first: formatNumber(offset + 1), last: formatNumber(last), total: formatNumber(total) })}
      </span>
      <Button disabled={offset === 0} onClick={() => onOffset(offset - BLOCK_SIZE)}>
        {t("previousBlock")}
      </Button>
      <Button disabled={last >= total} onClick={() => onOffset(offset + BLOCK_SIZE)}>
        {t("nextBlock")}
      </Button>
    </>
  );
  return (
    <Card
      size="small"
      title={
        <h2>
          {t(status === "open" ? "differencesSoFar" : "differences")} ({formatNumber(total)})
        </h2>
      }
    >
      <DataTable
        rows={differences.map((difference, key) => ({ ...difference, key }))}
        rowKey={({ key }) => key}
        empty={total === 0 ? t("noDifferences") : ""}
        hasCard={false}
        hasFilter={total > 10}
        toolbar={blocks}
        columns={[
          { title: common("medicine"), value: ({ product }) => nameOf(product) },
          {
            title: `${common("batch")} / ${common("serial")}`,
            value: ({ lot, serial }) => [lot, serial].join(" "),
            render: ({ lot, serial }) => (
              <>
                <Code>{lot ?? ""}</Code>
                <div className="secondary">
                  <Code>{serial ?? ""}</Code>
                </div>
              </>
            ),
          },
          { title: t("difference"), value: kindOf },
          {
            title: t("booked"),
            align: "right",
            render: ({ booked, booked_quantity }) => <Amount packs={booked} quantity={booked_quantity} />,
          },
          { title: t("found"), align: "right", render: (difference) => <Found difference={difference} /> },
          { title: t("change"), align: "right", render: (difference) => changeOf(difference, language) },
          status !== "open" && {
            title: t("outcome"),
            value: ({ outcome }) => outcome && outcomes(outcome),
            render: outcomeOf,
          },
        ]}
      />
    </Card>
  );
}

/** The quantity that was found, and the people who counted it. */
export function Found({
  difference: { kind, found, found_quantity, counted_by = [] },
}: {
  difference: Difference;
}): ReactNode {
  return (
    kind !== "not-counted" && (
      <>
        <Amount packs={found} quantity={found_quantity} />
        <div className="secondary">{printable(counted_by.join(", "))}</div>
      </>
    )
  );
}

function Amount({ packs, quantity }: { packs: number; quantity: Schema<"Quantity"> | null | undefined }): ReactNode {
  return <span className="quantity">{amountText(packs, quantity, useLanguage())}</span>;
}

/** Words a quantity in base units, or else a number of packs. */
export function amountText(packs: number, quantity: Schema<"Quantity"> | null | undefined, language: Language): string {
  return quantity ? quantityText(quantity, language) : formatUnits(packs, WHOLE_PACKS, language);
}

/** Returns the time, the person and the reason of a step. */
export const signOffText = (step: Schema<"StocktakeSignOff"> | null | undefined): string =>
  step ? printable([formatTime(step.time_ms), step.by, step.reason].filter(Boolean).join(" · ")) : "";

/** Words a loss or a surplus. */
export function changeOf(
  { kind, booked_quantity: booked, found_quantity: found }: Difference,
  language: Language,
): string {
  const change = booked && found ? found.value - booked.value : -Number(kind === "missing");
  const quantity = formatUnits(Math.abs(change), booked ?? WHOLE_PACKS, language);
  return change === 0 ? "" : translate(change < 0 ? MESSAGES.loss : MESSAGES.surplus, language, { quantity });
}

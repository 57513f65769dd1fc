import { CheckCircleFilled, ClockCircleFilled, CloseCircleFilled, MinusCircleFilled } from "@ant-design/icons";
import { Button, Flex, Grid } from "antd";
import dayjs from "dayjs";
import type { ReactNode } from "react";
import { Link } from "react-router";
import { DataTable } from "../../components/data_table.js";
import { Code, type Tone } from "../../components/display.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { MESSAGES as LEAFLET_MESSAGES } from "../leaflets/messages.js";
import { patientName } from "../patients/api.js";
import { dispensingOf, expiryOf, isGiven, isPack, type Line, lotOf } from "./lines.js";
import { MESSAGES } from "./messages.js";
import { type Reversal, useReversals } from "./reversal_dialog.js";
import { useLineWords } from "./wording.js";

interface LineTableProps {
  lines: Line[];
  showsPatient: boolean;
  onReverse?: (line: Line, kind: Reversal) => void;
  onLeaflet?: (line: Line) => void;
  onLabel?: (line: Line) => void;
}

/** A table of scans and their outcomes. On narrow screens it has fewer columns, so that the result stays in sight. */
export function LineTable({ lines, showsPatient, onReverse, onLeaflet, onLabel }: LineTableProps): ReactNode {
  const [t, common, words] = [useMessages(MESSAGES), useMessages(COMMON), useLineWords()];
  const reversalsOf = useReversals();
  const leaflets = useMessages(LEAFLET_MESSAGES);
  const { md: isWide = true, xl: isWidest = true } = Grid.useBreakpoint();
  const nameOf = ({ round }: Line): string => (round ? patientName(round.patient) : "");
  const result = (line: Line): ReactNode => {
    const { tone, label } = words.outcome(line);
    return (
      <span className={`dispense-result dispense-${tone}`}>
        {ICONS[tone]} {label}
      </span>
    );
  };
  const actions = (line: Line): ReactNode => (
    <Flex gap="small" align="center" wrap={!isWidest} className="dispense-actions">
      {isPack(line) && !dispensingOf(line)?.counted && <Link to={paths.item(line.code)}>{t("details")}</Link>}
      {onLeaflet && line.medicine && (
        <Button type="link" size="small" onClick={() => onLeaflet(line)}>
          {leaflets("leaflet")}
        </Button>
      )}
      {onLabel && isGiven(line) && dispensingOf(line)?.record_type === "MedicationDispense" && (
        <Button type="link" size="small" onClick={() => onLabel(line)}>
          {t("label")}
        </Button>
      )}
      {onReverse &&
        line.outcome.state === "dispensed" &&
        isGiven(line) &&
        reversalsOf(line.shelf?.product ?? line.medicine?.product).map((kind) => (
          <Button key={kind} type="link" size="small" onClick={() => onReverse(line, kind)}>
            {t(kind)}
          </Button>
        ))}
    </Flex>
  );
  const compact = (line: Line): ReactNode => (
    <>
      <div>{[showsPatient && nameOf(line), words.summary(line)].filter(Boolean).join(" · ")}</div>
      {result(line)}
    </>
  );
  return (
    <DataTable
      rows={lines}
      rowKey={({ id }) => id}
      empty={t("noScans")}
      hasFilter={showsPatient && isWide && lines.length > PAGE_SIZE}
      hasCard={false}
      pageSize={PAGE_SIZE}
      columns={
        isWide
          ? [
              { title: common("time"), width: 90, render: ({ timeMs }) => dayjs(timeMs).format("HH:mm:ss") },
              showsPatient && { title: common("patient"), value: nameOf },
              {
                title: common("medicine"),
                value: (line) => words.medicine(line),
                render: (line) => <span className="dispense-medicine">{words.medicine(line)}</span>,
              },
              (isWidest || !showsPatient) && {
                title: common("batch"),
                value: lotOf,
                render: (line) => <Code>{lotOf(line)}</Code>,
              },
              isWidest && { title: common("expiry"), width: 120, render: expiryOf },
              { title: common("quantity"), render: (line) => words.quantity(line) },
              {
                title: t("result"),
                width: isWidest ? 200 : 170,
                value: (line) => words.outcome(line).label,
                render: result,
              },
              { title: common("actions"), width: isWidest ? 280 : 150, render: actions },
            ]
          : [
              { title: common("medicine"), render: compact },
              { title: common("actions"), width: 80, render: actions },
            ]
      }
    />
  );
}

const ICONS: Record<Tone, ReactNode> = {
  success: <CheckCircleFilled aria-hidden />,
  warning: <ClockCircleFilled aria-hidden />,
  error: <CloseCircleFilled aria-hidden />,
  info: <MinusCircleFilled aria-hidden />,
  neutral: <MinusCircleFilled aria-hidden />,
};
const PAGE_SIZE = 10;

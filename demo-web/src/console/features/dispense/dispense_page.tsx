import { Alert, App, Button, Card, Flex, Input, Tabs } from "antd";
import { memo, type ReactNode, useDeferredValue, useEffect, useLayoutEffect, useState } from "react";
import { useSearchParams } from "react-router";
import { CodeInput } from "../../components/fields.js";
import { PrintDialog } from "../../components/printout.js";
import { useMessages } from "../../i18n/messages.js";
import { playSound } from "../../scanner/sounds.js";
import { LeafletDialog } from "../leaflets/leaflet_dialog.js";
import { patientName } from "../patients/api.js";
import { DispensingLabel } from "../patients/label.js";
import { PatientSearch } from "../patients/patient_search.js";
import { Banner, Failures } from "./banner.js";
import { MedicineByName } from "./by_name.js";
import { LineTable } from "./line_table.js";
import { dispensingOf, type Line, lotOf, type Round, sourceOf } from "./lines.js";
import { MESSAGES } from "./messages.js";
import { OpenedPacks } from "./opened.js";
import { PatientBar } from "./patient_bar.js";
import { OpenPrescriptions } from "./prescriptions.js";
import { useDesk, useDeskScanner, useDeskState } from "./provider.js";
import { Questions } from "./questions.js";
import { ReportDialog } from "./report_dialog.js";
import { type Reversal, ReversalDialog } from "./reversal_dialog.js";
import { useLineWords } from "./wording.js";

interface OpenDialog {
  kind: Reversal | "report" | "leaflet" | "label";
  line: Line;
}

/** Dispenses by scans alone: a wristband, then that patient's packs. */
export function DispensePage(): ReactNode {
  const [t, desk] = [useMessages(MESSAGES), useDesk()];
  const { round, lines, latest, needsConfirmation } = useDeskState();
  // The table is slow to render, and must not delay the banner.
  const listedLines = useDeferredValue(lines);
  const [dialog, setDialog] = useState<OpenDialog>();
  usePatientFromAddress();
  useDeskScanner();
  // Nobody scrolls between two scans, so bring each answer into sight.
  useEffect(() => {
    scrollTo(0, 0);
  }, [latest, round]);
  return (
    <Flex vertical gap="middle">
      <PatientBar />
      <Banner onReport={(line) => setDialog({ kind: "report", line })} />
      {round && needsConfirmation && (
        <Alert
          className="dispense-alert"
          type="warning"
          showIcon
          title={t("confirmTitle", { name: patientName(round.patient) })}
          description={t("confirmDetail")}
          action={
            <Button type="primary" onClick={() => desk.select(round.patient)}>
              {t("confirm")}
            </Button>
          }
        />
      )}
      <Questions />
      <Failures />
      {round && <OpenPrescriptions key={round.patient.id} round={round} />}
      <Card size="small">
        {round ? <ScanFields /> : <PatientSearch onSelect={desk.select} />}
        <Lists round={round} lines={listedLines} onDialog={setDialog} />
      </Card>
      {dialog && <LineDialog {...dialog} onClose={() => setDialog(undefined)} />}
    </Flex>
  );
}

/** Selects the patient that a link names, and removes them from the address so that Back cannot select them again. */
function usePatientFromAddress(): void {
  const desk = useDesk();
  const [params, setParams] = useSearchParams();
  const id = params.get("patient");
  useLayoutEffect(() => {
    if (id) desk.select(id);
  }, [desk, id]);
  useEffect(() => {
    if (id) setParams({}, { replace: true });
  }, [id, setParams]);
}

function ScanFields(): ReactNode {
  const [t, desk] = [useMessages(MESSAGES), useDesk()];
  const { nextAmount } = useDeskState();
  return (
    <div className="dispense-fields">
      <CodeInput label={t("scanPack")} onCode={desk.scan} />
      {nextAmount && (
        <label className="dispense-amount">
          {t("nextQuantity")}
          <Input
            size="large"
            autoFocus
            inputMode="numeric"
            autoComplete="off"
            aria-label={t("nextQuantity")}
            suffix={t("baseUnits")}
            value={nextAmount.text}
            onChange={({ target }) => desk.setNextAmount(target.value)}
          />
        </label>
      )}
      <Button size="large" onClick={() => desk.setNextAmount(nextAmount ? undefined : "")}>
        {t(nextAmount ? "wholePack" : "part")}
      </Button>
      <MedicineByName onSelect={desk.pick} />
    </div>
  );
}

const Lists = memo(function Lists({
  round,
  lines,
  onDialog,
}: {
  round: Round | undefined;
  lines: Line[];
  onDialog: (dialog: OpenDialog) => void;
}): ReactNode {
  const t = useMessages(MESSAGES);
  const onReverse = (line: Line, kind: Reversal): void => onDialog({ kind, line });
  const onLeaflet = (line: Line): void => onDialog({ kind: "leaflet", line });
  const onLabel = (line: Line): void => onDialog({ kind: "label", line });
  const [params, setParams] = useSearchParams();
  const items = [
    ...(round
      ? [
          {
            key: "patient",
            label: t("thisPatient"),
            children: (
              <LineTable
                lines={lines.filter((line) => line.round === round)}
                showsPatient={false}
                onReverse={onReverse}
                onLeaflet={onLeaflet}
                onLabel={onLabel}
              />
            ),
          },
        ]
      : []),
    {
      key: "all",
      label: t("allScans"),
      children: <LineTable lines={lines} showsPatient onReverse={onReverse} onLeaflet={onLeaflet} onLabel={onLabel} />,
    },
    { key: "opened", label: t("opened"), children: <OpenedPacks /> },
  ];
  const activeKey = (items.find(({ key }) => key === params.get("tab")) ?? items[0])?.key ?? "";
  return (
    <Tabs
      items={items}
      activeKey={activeKey}
      onChange={(tab) => setParams({ tab }, { replace: true })}
      destroyOnHidden
    />
  );
});

function LineDialog({ kind, line, onClose }: OpenDialog & { onClose: () => void }): ReactNode {
  const [t, desk, words] = [useMessages(MESSAGES), useDesk(), useLineWords()];
  const { message } = App.useApp();
  // The ignored scan may have been the next patient's wristband.
  const onScan = (): void => {
    desk.doubtPatient();
    playSound("refusal");
    void message.warning(t("scanIgnored"));
  };
  if (kind === "label")
    return (
      <PrintDialog onScan={onScan} onClose={onClose}>
        <DispensingLabel recordId={dispensingOf(line)?.record ?? ""} />
      </PrintDialog>
    );
  if (kind === "leaflet") {
    const lot = line.check?.axes.lot_ledger ?? lotOf(line);
    return (
      line.medicine && (
        <LeafletDialog medicine={line.medicine} lot={lot || undefined} onScan={onScan} onClose={onClose} />
      )
    );
  }
  const shared = { medicine: words.summary(line), onScan, onClose };
  if (kind === "report")
    return (
      <ReportDialog
        countedLots={line.check?.counted_lots}
        code={line.code}
        reasons={line.check?.reasons ?? []}
        {...shared}
      />
    );
  return <ReversalDialog kind={kind} source={sourceOf(line)} dispensingId={dispensingOf(line)?.id ?? ""} {...shared} />;
}

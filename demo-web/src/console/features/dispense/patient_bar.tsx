import { Button, Flex } from "antd";
import dayjs from "dayjs";
import { type ReactNode, useEffect } from "react";
import { LinkButton, StatusTag } from "../../components/display.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { patientName, patientNumber, patientPlace } from "../patients/api.js";
import { GENDERS } from "../patients/messages.js";
import { isGiven, type Line, type Round } from "./lines.js";
import { MESSAGES } from "./messages.js";
import { useDesk, useDeskState } from "./provider.js";

/** The current patient, or the request to scan a wristband. It stays at the top while the page scrolls. */
export function PatientBar(): ReactNode {
  const [t, desk] = [useMessages(MESSAGES), useDesk()];
  const { round, lines } = useDeskState();
  const title = t("dispense");
  // The title stays in the browser's history, so it never names the patient.
  useEffect(() => {
    document.title = `${title} – MedProof`;
  }, [title]);
  return (
    <Flex
      className={`dispense-patient ${round ? "dispense-selected" : ""}`}
      align="center"
      justify="space-between"
      gap="small"
      wrap
    >
      <Flex align="baseline" wrap className="dispense-identity">
        <h1 tabIndex={-1}>{round ? patientName(round.patient) : t("noPatient")}</h1>
        {round ? <Details round={round} /> : <span className="secondary">{t("orSearch")}</span>}
      </Flex>
      {round && (
        <Flex align="center" gap="small" wrap>
          <Counts lines={lines.filter((line) => line.round === round)} />
          <Flex gap="small">
            <LinkButton to={paths.patient(round.patient.id)}>{t("records")}</LinkButton>
            <Button type="primary" onClick={desk.finish}>
              {t("finish")}
            </Button>
          </Flex>
        </Flex>
      )}
    </Flex>
  );
}

function Details({ round: { patient } }: { round: Round }): ReactNode {
  const [t, gender] = [useMessages(MESSAGES), useMessages(GENDERS)];
  const { birthDate } = patient;
  const age = birthDate?.length === "YYYY-MM-DD".length && t("age", { count: dayjs().diff(birthDate, "year") });
  const number = patientNumber(patient);
  const place = patientPlace(patient, useLanguage());
  return (
    <span>
      {[patient.gender && gender(patient.gender), age, birthDate, number && t("number", { number }), place]
        .filter(Boolean)
        .join(" · ")}{" "}
      {(patient.deceasedBoolean === true || patient.deceasedDateTime) && (
        <StatusTag tone="error">{t("deceased")}</StatusTag>
      )}
    </span>
  );
}

function Counts({ lines }: { lines: Line[] }): ReactNode {
  const t = useMessages(MESSAGES);
  const count = (...states: Line["outcome"]["state"][]): number =>
    lines.filter(({ outcome }) => states.includes(outcome.state)).length;
  const [queued, refused] = [count("queued"), count("refused", "rejected")];
  return (
    <>
      <strong>{t("dispensedCount", { count: lines.filter(isGiven).length - queued })}</strong>
      {queued > 0 && <StatusTag tone="warning">{t("queuedCount", { count: queued })}</StatusTag>}
      {refused > 0 && <StatusTag tone="error">{t("refusedCount", { count: refused })}</StatusTag>}
    </>
  );
}

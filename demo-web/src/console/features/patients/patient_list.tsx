import { PlusOutlined } from "@ant-design/icons";
import { useMutation } from "@tanstack/react-query";
import { Alert, Button, Card, Flex } from "antd";
import { type ReactNode, useState } from "react";
import { useNavigate } from "react-router";
import { printable } from "@medproof/verify/ui/printable.js";
import { useUser } from "../../auth/user.js";
import { ErrorAlert } from "../../components/error_alert.js";
import { Page } from "../../components/page.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { useScanner } from "../../scanner/scanner.js";
import { playSound } from "../../scanner/sounds.js";
import { findByWristband, isPackScan, wristbandNumber } from "./api.js";
import { useHistory } from "./history.js";
import { MESSAGES } from "./messages.js";
import { NewPatientDialog } from "./patient_form.js";
import { PatientSearch, PatientTable } from "./patient_search.js";

/** Finds patients by text or wristband. */
export function PatientList(): ReactNode {
  const t = useMessages(MESSAGES);
  const navigate = useNavigate();
  const { text, setText, recent } = useHistory();
  const lookup = useMutation({
    mutationFn: findPage,
    meta: { skipReload: true },
    onSettled: (path) => playSound(path ? "success" : "refusal"),
  });
  useScanner((scan) => lookup.mutate(scan, { onSuccess: (path) => void (path && navigate(path)) }));
  const unknown = lookup.data === null ? wristbandNumber(lookup.variables) : undefined;
  return (
    <Page title={t("patients")} actions={<NewPatientButton />}>
      <ErrorAlert error={lookup.error} />
      {unknown !== undefined && (
        <Alert
          type="error"
          showIcon
          title={t("unknownWristband", { number: printable(unknown) })}
          action={<NewPatientButton number={unknown} />}
        />
      )}
      <Card>
        <Flex vertical gap="small">
          <PatientSearch autoFocus text={text} onTextChange={(typed) => (lookup.reset(), setText(typed))} />
          {!text.trim() && <span className="secondary">{t("listHint")}</span>}
        </Flex>
      </Card>
      {!text.trim() && recent.length > 0 && (
        <Card size="small" title={<h2>{t("recent")}</h2>}>
          <PatientTable patients={recent} />
        </Card>
      )}
    </Page>
  );
}

/** Registers a patient and opens their page. `number` is a wristband that nobody has yet. */
export function NewPatientButton({ number }: { number?: string }): ReactNode {
  const t = useMessages(MESSAGES);
  const [user, navigate] = [useUser(), useNavigate()];
  const [isOpen, setOpen] = useState(false);
  if (!user.may("post /fhir/{kind}")) return null;
  return (
    <>
      {number === undefined ? (
        <Button type="primary" icon={<PlusOutlined aria-hidden />} onClick={() => setOpen(true)}>
          {t("newPatient")}
        </Button>
      ) : (
        <Button onClick={() => setOpen(true)}>{t("registerWristband")}</Button>
      )}
      {isOpen && (
        <NewPatientDialog
          number={number ?? ""}
          onDone={({ id }) => void navigate(paths.patient(id))}
          onClose={() => setOpen(false)}
        />
      )}
    </>
  );
}

/** The dashboard's patient search. */
export function PatientSearchCard(): ReactNode {
  return (
    <Card size="small" title={<h2>{useMessages(MESSAGES)("patients")}</h2>}>
      <PatientSearch />
    </Card>
  );
}

/** Returns the address of the pack or patient that was scanned, or null for an unknown wristband. */
async function findPage(scan: string): Promise<string | null> {
  if (await isPackScan(scan)) return paths.item(scan);
  const patient = await findByWristband(scan);
  return patient ? paths.patient(patient.id) : null;
}

import { DownOutlined } from "@ant-design/icons";
import { useQuery } from "@tanstack/react-query";
import { Alert, Button, Card, Descriptions, Dropdown, Flex, type MenuProps, Tabs } from "antd";
import { type ReactNode, useEffect, useState } from "react";
import { useParams, useSearchParams } from "react-router";
import { printable } from "@medproof/verify/ui/printable.js";
import { resources } from "../../../shared/hospital/fhir.js";
import { Refusal } from "../../api/client.js";
import { useUser } from "../../auth/user.js";
import { LinkButton } from "../../components/display.js";
import { ErrorAlert, Loaded } from "../../components/error_alert.js";
import { LATE } from "../../components/late_fields.js";
import { Page } from "../../components/page.js";
import { COMMON } from "../../i18n/common.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { LateDialog } from "../dispense/late_dialog.js";
import { READ_PRESCRIPTIONS } from "../prescriptions/api.js";
import { MESSAGES as PRESCRIPTION_MESSAGES } from "../prescriptions/messages.js";
import { PatientPrescriptions } from "../prescriptions/patient_prescriptions.js";
import { AccessLog } from "./access_log.js";
import {
  mergedInto,
  type Patient,
  patientName,
  patientPlace,
  queryPatients,
  READ_PATIENTS,
  usePatient,
} from "./api.js";
import { detailsOf } from "./details.js";
import { EraseDialog } from "./erase_dialog.js";
import { useHistory } from "./history.js";
import { InviteDialog } from "./invite_dialog.js";
import { MergeDialog, UnmergeDialog } from "./merge_dialog.js";
import { MESSAGES } from "./messages.js";
import { Paged, usePatientResources } from "./paging.js";
import { EditPatientDialog } from "./patient_form.js";
import { PatientTable, useDetailColumns } from "./patient_search.js";
import { RecallNotices } from "./recall_notices.js";
import { RecordTable } from "./record_table.js";
import { type PatientRecord, useRecalls } from "./records.js";

/** A patient's page. Auditors may not read patients, so they get only the access log. */
export function PatientPage(): ReactNode {
  const t = useMessages(MESSAGES);
  const { id = "" } = useParams();
  if (useUser().may(READ_PATIENTS)) return <PatientView id={id} />;
  return (
    <Page title={t("accessLog")}>
      <Card size="small">
        <AccessLog patientId={id} />
      </Card>
    </Page>
  );
}

function PatientView({ id }: { id: string }): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const query = usePatient(id);
  const { data } = query;
  const { remember } = useHistory();
  const language = useLanguage();
  const optional = [
    { title: t("place"), value: (patient: Patient) => patientPlace(patient, language) },
    { title: t("otherNumbers"), value: (patient: Patient) => printable(detailsOf(patient).otherNumbers.join(" · ")) },
  ];
  const columns = [...useDetailColumns(), ...optional.filter(({ value }) => data && value(data))];
  useEffect(() => {
    if (data && !mergedInto(data)) remember(data);
  }, [data, remember]);
  const parent = { path: "/patients", label: t("patients") };
  if (query.error instanceof Refusal && [404, 410].includes(query.error.status))
    return (
      <Page title={common("patient")} parent={parent}>
        <Alert type="warning" showIcon title={t("notFound")} />
      </Page>
    );
  const heading = data && (patientName(data) || t("unnamed"));
  // The actions outlive a failed reload, so that an open dialog keeps its input.
  return (
    <Page
      title={common("patient")}
      heading={heading}
      parent={parent}
      actions={data && !mergedInto(data) && <Actions patient={data} />}
    >
      <Loaded query={query}>
        {(patient) => (
          <>
            <Card size="small">
              <Descriptions
                layout="vertical"
                size="small"
                colon={false}
                column={{ xs: 2, sm: 2, md: 4, lg: 4, xl: 4, xxl: 4 }}
                items={columns.map(({ title, value }) => ({
                  key: title,
                  label: title,
                  children: value(patient) || "–",
                }))}
              />
            </Card>
            {mergedInto(patient) ? <MergedNotice duplicate={patient} /> : <Records patient={patient} />}
          </>
        )}
      </Loaded>
    </Page>
  );
}

const DIALOGS = {
  edit: EditPatientDialog,
  invite: InviteDialog,
  merge: MergeDialog,
  erase: EraseDialog,
  late: LateDialog,
};

function Actions({ patient }: { patient: Patient }): ReactNode {
  const t = useMessages(MESSAGES);
  const user = useUser();
  const late = useMessages(LATE);
  const [open, setOpen] = useState<keyof typeof DIALOGS>();
  const Dialog = open && DIALOGS[open];
  const items: MenuProps["items"] = [
    user.may("post /fhir/Patient/$merge") && { key: "merge", label: t("merge"), onClick: () => setOpen("merge") },
    user.may("post /fhir/Patient/{id}/$erase") && {
      key: "erase",
      label: t("erase"),
      danger: true,
      onClick: () => setOpen("erase"),
    },
  ].filter((item) => item !== false);
  return (
    <>
      {user.may("put /fhir/{kind}/{id}") && <Button onClick={() => setOpen("edit")}>{t("edit")}</Button>}
      {user.may("post /fhir/Patient/{id}/$invite") && <Button onClick={() => setOpen("invite")}>{t("invite")}</Button>}
      {items.length > 0 && (
        <Dropdown menu={{ items }} trigger={["click"]} autoFocus>
          <Button icon={<DownOutlined aria-hidden />} iconPlacement="end">
            {t("more")}
          </Button>
        </Dropdown>
      )}
      {user.may("post /v1/dispensings") && user.roles.includes("pharmacist") && (
        <Button onClick={() => setOpen("late")}>{late("late")}</Button>
      )}
      {user.may("post /v1/dispensings") && patient.active !== false && (
        <LinkButton type="primary" to={paths.dispense(patient.id)}>
          {t("dispense")}
        </LinkButton>
      )}
      {Dialog && <Dialog patient={patient} onClose={() => setOpen(undefined)} />}
    </>
  );
}

function MergedNotice({ duplicate }: { duplicate: Patient }): ReactNode {
  const t = useMessages(MESSAGES);
  const user = useUser();
  const [isUndoing, setUndoing] = useState(false);
  const action = (
    <Flex gap="small" wrap>
      {user.may("post /fhir/Patient/{id}/$unmerge") && <Button onClick={() => setUndoing(true)}>{t("unmerge")}</Button>}
      <LinkButton type="primary" to={paths.patient(mergedInto(duplicate) ?? "")}>
        {t("openKept")}
      </LinkButton>
    </Flex>
  );
  return (
    <>
      <Alert type="info" showIcon title={t("mergedNotice")} action={action} />
      {isUndoing && <UnmergeDialog duplicate={duplicate} onClose={() => setUndoing(false)} />}
    </>
  );
}

function Records({ patient }: { patient: Patient }): ReactNode {
  const t = useMessages(MESSAGES);
  const user = useUser();
  const prescriptions = useMessages(PRESCRIPTION_MESSAGES);
  const [search, setSearch] = useSearchParams();
  const dispensings = usePatientResources<PatientRecord>("MedicationDispense", patient.id);
  const vaccinations = usePatientResources<PatientRecord>("Immunization", patient.id);
  const duplicates = useQuery({
    queryKey: ["patient-duplicates", patient.id],
    queryFn: async () => resources(await queryPatients({ link: `Patient/${patient.id}` })),
  });
  const doses = [...(dispensings.data ?? []), ...(vaccinations.data ?? [])];
  const recallQuery = useRecalls(doses);
  const recalls = recallQuery.data ?? new Map<string, never>();
  const tabs = [
    {
      key: "dispensings",
      label: t("dispensings"),
      children: (
        <Paged query={dispensings}>
          {(records) => <RecordTable records={records} recalls={recalls} isVaccines={false} />}
        </Paged>
      ),
    },
    {
      key: "vaccinations",
      label: t("vaccinations"),
      children: (
        <Paged query={vaccinations}>
          {(records) => <RecordTable records={records} recalls={recalls} isVaccines />}
        </Paged>
      ),
    },
    user.may(READ_PRESCRIPTIONS) && {
      key: "prescriptions",
      label: prescriptions("prescriptions"),
      children: <PatientPrescriptions patientId={patient.id} />,
    },
    user.may("get /fhir/AuditEvent") && {
      key: "access",
      label: t("accessLog"),
      children: <AccessLog patientId={patient.id} />,
    },
    Boolean(duplicates.data?.length) && {
      key: "duplicates",
      label: t("duplicates"),
      children: <PatientTable patients={duplicates.data ?? []} />,
    },
  ].filter((tab) => tab !== false);
  const activeKey = tabs.find(({ key }) => key === search.get("tab"))?.key ?? "dispensings";
  return (
    <>
      {patient.active === false && <Alert type="warning" showIcon title={t("inactiveNotice")} />}
      {recallQuery.isError && <Alert type="warning" showIcon title={t("recallsUnknown")} />}
      <RecallNotices records={doses} findings={recalls} />
      {!dispensings.isError && <ErrorAlert error={vaccinations.error ?? duplicates.error} />}
      <Card size="small">
        <Tabs
          items={tabs}
          activeKey={activeKey}
          destroyOnHidden
          onChange={(tab) => setSearch({ tab }, { replace: true })}
        />
      </Card>
    </>
  );
}

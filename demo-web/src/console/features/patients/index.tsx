import { TeamOutlined } from "@ant-design/icons";
import type { User } from "../../auth/user.js";
import type { Feature } from "../../feature.js";
import { paths } from "../../paths.js";
import { findByWristband, isPackScan, READ_PATIENTS } from "./api.js";
import { HistoryProvider } from "./history.js";
import { MESSAGES } from "./messages.js";
import { NewPatientButton, PatientList, PatientSearchCard } from "./patient_list.js";
import { PatientPage } from "./patient_page.js";

/** Staff who dispense start their day on the dispensing page instead. */
const keepsRecords = (user: User): boolean => user.may(READ_PATIENTS) && !user.may("post /v1/dispensings");

export const feature: Feature = {
  pages: [
    { path: "/patients", component: PatientList, requires: READ_PATIENTS },
    {
      path: "/patients/:id",
      component: PatientPage,
      requires: (user) => user.may(READ_PATIENTS) || user.may("get /fhir/AuditEvent"),
    },
  ],
  menu: [{ path: "/patients", label: MESSAGES.patients, icon: <TeamOutlined />, order: 50 }],
  widgets: [
    { slot: "action", order: 50, requires: keepsRecords, component: NewPatientButton },
    { slot: "card", order: 50, requires: keepsRecords, component: PatientSearchCard },
  ],
  Provider: HistoryProvider,
  onScan: async (scan, user, navigate) => {
    const patient = user.may(READ_PATIENTS) && !(await isPackScan(scan)) ? await findByWristband(scan) : undefined;
    if (patient) await navigate(paths.patient(patient.id));
    return patient !== undefined;
  },
};

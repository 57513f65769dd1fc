import { Alert } from "antd";
import type { ReactNode } from "react";
import { Link } from "react-router";
import { printable } from "@medproof/verify/ui/printable.js";
import { type FindingsById, lotOf, productOf } from "../../../shared/hospital/batches.js";
import { whatIn } from "../../../shared/hospital/fhir.js";
import { useMedicineNames } from "../../api/queries.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { MESSAGES } from "./messages.js";
import { type PatientRecord, recallMark } from "./records.js";

/** The warnings about a patient's medicines that are recalled, or may be. */
export function RecallNotices({ records, findings }: { records: PatientRecord[]; findings: FindingsById }): ReactNode {
  const t = useMessages(MESSAGES);
  const marked = records.filter((record) => recallMark(record, findings));
  const nameOf = useMedicineNames(marked.flatMap((record) => productOf(record) ?? []));
  return NOTICES.map(({ mark, type, title }) => {
    const targets = new Map<string, string>();
    for (const record of marked.filter((other) => recallMark(other, findings) === mark)) {
      const product = productOf(record);
      const name = printable([product ? nameOf(product) : whatIn(record), lotOf(record)].filter(Boolean).join(" · "));
      targets.set(name, product && mark === "recalled" ? paths.recall(product, lotOf(record)) : "/recalls");
    }
    const links = [...targets].map(([name, path]) => (
      <div key={name}>
        <Link to={path}>{name}</Link>
      </div>
    ));
    return links.length > 0 && <Alert key={mark} type={type} showIcon title={t(title)} description={links} />;
  });
}

const NOTICES = [
  { mark: "recalled", type: "error", title: "hasRecalled" },
  { mark: "possiblyRecalled", type: "warning", title: "hasPossiblyRecalled" },
] as const;

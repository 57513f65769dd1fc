import { SearchOutlined } from "@ant-design/icons";
import { useInfiniteQuery } from "@tanstack/react-query";
import { Button, Flex, Input, Skeleton } from "antd";
import { type ReactNode, useEffect, useState } from "react";
import { Link } from "react-router";
import { printable } from "@medproof/verify/ui/printable.js";
import { phoneOf } from "../../../shared/hospital/fhir.js";
import { DataTable } from "../../components/data_table.js";
import { StatusTag } from "../../components/display.js";
import { ErrorAlert } from "../../components/error_alert.js";
import { COMMON } from "../../i18n/common.js";
import { useMessages } from "../../i18n/messages.js";
import { paths } from "../../paths.js";
import { type Patient, patientName, patientNumber, searchPatients } from "./api.js";
import { GENDERS, MESSAGES } from "./messages.js";

interface SelectProps {
  /** Takes the chosen patient. Without it, each name links to the patient's page. */
  onSelect?: ((patient: Patient) => void) | undefined;
}

interface PatientSearchProps extends SelectProps {
  autoFocus?: boolean;
  /** The search text, if the parent keeps it. */
  text?: string;
  onTextChange?: (text: string) => void;
}

/** A search field with the matching patients below it. It does not take scans: use `findByWristband` for those. */
export function PatientSearch({ onSelect, autoFocus = false, text, onTextChange }: PatientSearchProps): ReactNode {
  const t = useMessages(MESSAGES);
  const [ownText, setOwnText] = useState("");
  const [typed, setTyped] = [text ?? ownText, onTextChange ?? setOwnText];
  const [query, setQuery] = useState(typed.trim());
  // Every match is written to that patient's access log, so wait until the user has finished typing.
  useEffect(() => {
    const timer = setTimeout(() => setQuery(typed.trim()), DEBOUNCE_MS);
    return () => clearTimeout(timer);
  }, [typed]);
  return (
    <Flex vertical gap="small">
      <Input
        size="large"
        autoFocus={autoFocus}
        autoComplete="off"
        prefix={<SearchOutlined aria-hidden />}
        aria-label={t("find")}
        placeholder={t("findHint")}
        value={typed}
        onChange={({ target }) => setTyped(target.value)}
        onPressEnter={(event) => (event.preventDefault(), setQuery(typed.trim()))}
      />
      {query && typed.trim() && <PatientResults query={query} onSelect={onSelect} />}
    </Flex>
  );
}

/** The patients who match `query`. */
export function PatientResults({ query, onSelect }: SelectProps & { query: string }): ReactNode {
  const [t, common] = [useMessages(MESSAGES), useMessages(COMMON)];
  const found = useInfiniteQuery({
    queryKey: ["patient-search", query],
    queryFn: ({ pageParam }) => searchPatients(query, pageParam),
    initialPageParam: 0,
    getNextPageParam: ({ nextOffset }) => nextOffset,
    gcTime: 0,
  });
  if (found.isError) return <ErrorAlert error={found.error} onRetry={() => void found.refetch()} />;
  if (found.isPending)
    return (
      <div role="status" aria-busy aria-label={common("loading")}>
        <Skeleton title={false} />
      </div>
    );
  const unique = new Map(found.data.pages.flatMap(({ patients }) => patients).map((patient) => [patient.id, patient]));
  return (
    <>
      <PatientTable patients={[...unique.values()]} onSelect={onSelect} />
      {found.hasNextPage && (
        <Flex gap="small" align="center" wrap>
          <span className="secondary">{t("moreMatch")}</span>
          <Button loading={found.isFetchingNextPage} onClick={() => void found.fetchNextPage()}>
            {t("loadMore")}
          </Button>
        </Flex>
      )}
    </>
  );
}

/** A table of patients, with the details that tell namesakes apart. */
export function PatientTable({ patients, onSelect }: SelectProps & { patients: Patient[] }): ReactNode {
  const t = useMessages(MESSAGES);
  const details = useDetailColumns();
  const renderName = (patient: Patient): ReactNode => {
    const name = patientName(patient) || t("unnamed");
    return (
      <Flex gap="small" align="center">
        {onSelect ? (
          <Button type="link" size="small" onClick={() => onSelect(patient)}>
            {name}
          </Button>
        ) : (
          <Link to={paths.patient(patient.id)}>{name}</Link>
        )}
        {patient.active === false && <StatusTag tone="neutral">{t("inactive")}</StatusTag>}
      </Flex>
    );
  };
  return (
    <DataTable
      rows={patients}
      rowKey={({ id }) => id}
      empty={t("noneFound")}
      hasFilter={false}
      hasCard={false}
      pageSize={10}
      columns={[{ title: t("name"), value: patientName, render: renderName }, ...details]}
    />
  );
}

/** Returns the details that identify a patient besides the name. */
export function useDetailColumns(): { title: string; value: (patient: Patient) => string }[] {
  const [t, gender] = [useMessages(MESSAGES), useMessages(GENDERS)];
  return [
    { title: t("number"), value: patientNumber },
    { title: t("birthDate"), value: ({ birthDate }) => birthDate ?? "" },
    { title: t("gender"), value: (patient) => (patient.gender ? gender(patient.gender) : "") },
    { title: t("phone"), value: (patient) => printable(phoneOf(patient) ?? "") },
  ];
}

const DEBOUNCE_MS = 400;

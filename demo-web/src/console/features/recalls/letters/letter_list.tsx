import { useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import { Link } from "react-router";
import type { Schema } from "../../../api/client.js";
import { DataTable } from "../../../components/data_table.js";
import { Loaded } from "../../../components/error_alert.js";
import { COMMON } from "../../../i18n/common.js";
import { formatDate } from "../../../i18n/format.js";
import { useLanguage } from "../../../i18n/language.js";
import { useMessages } from "../../../i18n/messages.js";
import { paths } from "../../../paths.js";
import { Section } from "../../items/display.js";
import { kindName } from "../labels.js";
import { MESSAGES as RECALLS } from "../messages.js";
import { loadLetters, stateOf } from "./api.js";
import { LetterStatusTag, summaryName } from "./labels.js";
import { MESSAGES } from "./messages.js";

/** All of the member's letters, including the lifted ones. */
export function LetterList(): ReactNode {
  const query = useQuery({ queryKey: ["recall-letters"], queryFn: () => loadLetters({}) });
  return <Loaded query={query}>{(letters) => <LetterTable letters={letters} />}</Loaded>;
}

/** The letters that staff are working on, if there are any. */
export function OpenLetters(): ReactNode {
  const t = useMessages(MESSAGES);
  const query = useQuery({ queryKey: ["recall-letters", "open"], queryFn: () => loadLetters({ open: "true" }) });
  return (
    <Loaded query={query}>
      {(letters) =>
        letters.length > 0 && (
          <Section title={t("openLetters")}>
            <LetterTable letters={letters} isCompact />
          </Section>
        )
      }
    </Loaded>
  );
}

function LetterTable({
  letters,
  isCompact = false,
}: {
  letters: Schema<"LetterSummary">[];
  isCompact?: boolean;
}): ReactNode {
  const t = useMessages(MESSAGES);
  const recalls = useMessages(RECALLS);
  const common = useMessages(COMMON);
  const language = useLanguage();
  return (
    <DataTable
      rows={letters}
      rowKey={({ id }) => id}
      empty={t("noLetters")}
      {...(isCompact && { hasCard: false, hasFilter: false, pageSize: 5 })}
      columns={[
        {
          title: common("medicine"),
          value: (letter) => summaryName(letter, language),
          render: (letter) => <Link to={paths.letter(letter.id)}>{summaryName(letter, language)}</Link>,
        },
        { title: recalls("kind"), value: (letter) => kindName(recalls, stateOf(letter), letter.severity) },
        { title: recalls("issuer"), value: ({ issuer }) => issuer },
        { title: t("reference"), value: ({ reference }) => reference },
        { title: t("enteredOn"), width: 116, value: ({ time_ms }) => formatDate(time_ms) },
        {
          title: common("status"),
          value: ({ status }) => t(`status.${status}`),
          render: ({ status }) => <LetterStatusTag status={status} />,
        },
      ]}
    />
  );
}

import { Alert, Button, Flex, Radio } from "antd";
import type { ReactNode } from "react";
import { printable } from "@medproof/verify/ui/printable.js";
import type { Schema } from "../../../api/client.js";
import { useLanguage } from "../../../i18n/language.js";
import { useMessages } from "../../../i18n/messages.js";
import { decide } from "./draft.js";
import { joinList, rulesText } from "./labels.js";
import type { LineProps } from "./line_fields.js";
import { LineMatches } from "./line_matches.js";
import { ENTRY_MESSAGES, MESSAGES } from "./messages.js";

/** Shows how the node has read a line, and takes the answers to its questions. */
export function LinePreview({
  line,
  preview,
  isCurrent,
  onChange,
}: LineProps & { preview: Schema<"LetterLinePreview">; isCurrent: boolean }): ReactNode {
  const t = useMessages(ENTRY_MESSAGES);
  const words = useMessages(MESSAGES);
  const language = useLanguage();
  const { questions, remarks, stated_count: stated, matches } = preview;
  const { rules, products } = preview.line;
  const isCountable = rules.every(({ kind }) => kind === "batch");
  const isCountEqual = isCountable && stated === rules.length;
  const actions = ({ product, relation, is_unidentified }: Schema<"MatchedMedicine">): ReactNode => {
    const button = (answer: "include" | "exclude"): ReactNode => (
      <Button
        size="small"
        disabled={!isCurrent}
        onClick={() => onChange(decide(line, preview, product, answer === "include"))}
      >
        {words(answer)}
      </Button>
    );
    // A linked code follows its medicine, and cannot be ruled out by itself.
    const mayExclude = relation === "possible" || is_unidentified || products.includes(product);
    return (
      <>
        {relation !== "named" && button("include")}
        {mayExclude && button("exclude")}
      </>
    );
  };
  return (
    <Flex vertical gap="small" aria-busy={!isCurrent}>
      {questions.map((question, index) => (
        <Question key={index} question={question} line={line} onChange={onChange} />
      ))}
      {rules.length === 0 && questions.every(({ answer }) => answer) && (
        <Alert type="warning" showIcon title={t("noRule")} />
      )}
      {stated !== null && (
        <Alert
          type={isCountable && !isCountEqual ? "warning" : "info"}
          showIcon
          title={t(isCountEqual ? "countEqual" : "countDiffers", { stated, read: rules.length })}
        />
      )}
      {remarks.length > 0 && (
        <Alert type="info" showIcon title={printable(t("remarks", { text: joinList(remarks, language) }))} />
      )}
      <LineMatches line={preview.line} matches={matches} medicineActions={actions} />
    </Flex>
  );
}

function Question({
  question: { text, may_be_one, several, answer },
  line,
  onChange,
}: LineProps & { question: Schema<"TextQuestion"> }): ReactNode {
  const t = useMessages(ENTRY_MESSAGES);
  const language = useLanguage();
  const title = t("question", { text: printable(text) });
  const options = [
    may_be_one && { value: "one", label: t("one") },
    several.length > 0 && { value: "several", label: t("several", { rules: rulesText(several, language) }) },
    { value: "ignore", label: t("ignore") },
  ].filter((option) => option !== false);
  const choices = (
    <Radio.Group
      aria-label={title}
      options={options}
      value={line.answers[text] ?? answer}
      onChange={({ target }) =>
        onChange({ answers: { ...line.answers, [text]: target.value as Schema<"TextReading"> } })
      }
    />
  );
  return (
    <Alert
      type={answer ? "info" : "warning"}
      showIcon
      title={
        <Flex gap="4px 16px" wrap>
          <strong>{title}</strong>
          {choices}
          {!answer && <span>{t("rewrite")}</span>}
        </Flex>
      }
    />
  );
}

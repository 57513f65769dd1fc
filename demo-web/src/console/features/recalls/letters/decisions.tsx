// A pharmacist's decisions about the medicines and batches that a letter possibly covers.

import { Alert, Button, Flex } from "antd";
import { type ReactNode, useState } from "react";
import { api, type Schema } from "../../../api/client.js";
import { useUser } from "../../../auth/user.js";
import { Code } from "../../../components/display.js";
import { FormDialog } from "../../../components/form_dialog.js";
import { COMMON } from "../../../i18n/common.js";
import { useMessages } from "../../../i18n/messages.js";
import { amendLetter, type Letter } from "./api.js";
import { lineFor } from "./draft.js";
import { LetterDialog } from "./letter_dialog.js";
import { MedicineFacts } from "./line_matches.js";
import { MESSAGES } from "./messages.js";

/** Adds a medicine to the line with the index `line`, or rules it out. */
export function MedicineDecision({
  letter,
  line,
  medicine,
}: {
  letter: Letter;
  line: number;
  medicine: Schema<"MatchedMedicine">;
}): ReactNode {
  const t = useMessages(MESSAGES);
  const { product, relation } = medicine;
  const mayRelease = useUser().may("post /v1/recalls/notices/{id}/lift") && letter.kind === "notice";
  const facts = <MedicineFacts medicine={medicine} />;
  return (
    <>
      {relation !== "named" && (
        <Decision
          label={t("include")}
          subject={facts}
          effect={t("include.effect")}
          send={() => amendLetter(letter, { line, included: [product] })}
        />
      )}
      {mayRelease && letter.lines[line]?.products.includes(product) && (
        <Decision
          label={t("release")}
          subject={facts}
          effect={t("exclude.effect")}
          send={() => amendLetter(letter, { line, released: [product] })}
        />
      )}
      {(relation === "possible" || relation === "offered") && (
        <Decision
          label={t("exclude")}
          subject={facts}
          effect={t("exclude.effect")}
          send={() => amendLetter(letter, { line, excluded: [product] })}
        />
      )}
    </>
  );
}

/** Extends the letter with a batch, or declares that it is not meant. */
export function BatchDecision({
  letter,
  batch: { product, lot, printed_lot, doubt },
}: {
  letter: Letter;
  batch: Schema<"MatchedBatch">;
}): ReactNode {
  const t = useMessages(MESSAGES);
  const common = useMessages(COMMON);
  const user = useUser();
  const [isExtending, setExtending] = useState(false);
  if (doubt === "medicine") return <span className="secondary">{t("decideMedicine")}</span>;
  return (
    <Flex gap="small" wrap>
      <Button size="small" onClick={() => setExtending(true)}>
        {t("include")}
      </Button>
      {user.may("post /v1/lots/distinct") && (
        <Decision
          label={t("exclude")}
          subject={
            <>
              {common("batch")} <Code>{printed_lot ?? lot}</Code>
            </>
          }
          effect={t(doubt === "no-serial" ? "searched.effect" : "distinct.effect")}
          send={() => api.POST("/v1/lots/distinct", { body: { product, lot } })}
        />
      )}
      {isExtending && (
        <LetterDialog letter={letter} firstLine={lineFor({ product, lot })} onClose={() => setExtending(false)} />
      )}
    </Flex>
  );
}

function Decision({
  label,
  subject,
  effect,
  send,
}: {
  label: string;
  subject: ReactNode;
  effect: string;
  send: () => Promise<unknown>;
}): ReactNode {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button size="small" onClick={() => setOpen(true)}>
        {label}
      </Button>
      {isOpen && (
        <FormDialog title={label} submitLabel={label} isDangerous onSubmit={send} onClose={() => setOpen(false)}>
          <p>{subject}</p>
          <Alert className="spaced" type="warning" showIcon title={effect} />
        </FormDialog>
      )}
    </>
  );
}

import { Button } from "antd";
import { type ReactNode, useState } from "react";
import { useNavigate, useSearchParams } from "react-router";
import { useMessages } from "../../../i18n/messages.js";
import { paths } from "../../../paths.js";
import { scopeOf } from "../api.js";
import type { Letter } from "./api.js";
import { lineFor } from "./draft.js";
import { LetterDialog } from "./letter_dialog.js";
import { MESSAGES } from "./messages.js";

/** The button for a new letter. An address from `paths.newLetter` opens its dialog too. */
export function NewLetterButton(): ReactNode {
  const t = useMessages(MESSAGES);
  const navigate = useNavigate();
  const [params, setParams] = useSearchParams();
  const [isOpen, setOpen] = useState(false);
  const product = params.get("product");
  const severity = Number(params.get("severity"));
  const cause = Number(params.get("cause"));
  const close = (saved: Letter | undefined): void => {
    setOpen(false);
    if (saved) void navigate(paths.letter(saved.id), { replace: product !== null });
    else if (product) setParams({}, { replace: true });
  };
  return (
    <>
      <Button type="primary" onClick={() => setOpen(true)}>
        {t("enter")}
      </Button>
      {(isOpen || product) && (
        <LetterDialog
          firstLine={product ? lineFor(scopeOf(product, params.get("lot"))) : undefined}
          head={{ ...(severity > 0 && { severity }), ...(cause > 0 && { cause }) }}
          onClose={close}
        />
      )}
    </>
  );
}

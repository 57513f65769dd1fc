import { useMutation } from "@tanstack/react-query";
import { Button } from "antd";
import type { ReactNode } from "react";
import { StatusTag } from "../../components/display.js";
import { describeError } from "../../components/error_alert.js";
import { useLanguage } from "../../i18n/language.js";
import { useMessages } from "../../i18n/messages.js";
import { createChecker } from "../items/proof.js";
import { MESSAGES } from "./messages.js";

interface ValueProofProps {
  contract: string;
  /** The hash of the code that the page shows. The proof must name the same code. */
  codeHash: string;
  name: string;
  value: unknown;
}

/** Checks a public value on this device, against the page's trust anchor. It is green only if the proved value is the one shown. */
export function ValueProof({ contract, codeHash, name, value }: ValueProofProps): ReactNode {
  const [t, language] = [useMessages(MESSAGES), useLanguage()];
  const check = useMutation({
    mutationFn: async () => (await createChecker()).checkContractValue(contract, name),
    meta: { skipReload: true },
  });
  const { data, error } = check;
  const isSame = data?.status === "present" && data.value === value && data.code_hash === codeHash;
  const isUnproved = error !== null || data?.status === "not-proved";
  return (
    <div role="status">
      {isSame && <StatusTag tone="success">{t("proved")}</StatusTag>}
      {isUnproved && (
        <div>
          <StatusTag tone="warning">{t("notProved")}</StatusTag>{" "}
          {error ? describeError(error, language).title : t("notProvedDetail")}
        </div>
      )}
      {data && !isSame && !isUnproved && (
        <div>
          <StatusTag tone="error">{t("differs")}</StatusTag>{" "}
          {data.code_hash !== codeHash
            ? t("otherContract")
            : data.value === null
              ? t("provedAbsent")
              : t("provedValue", { value: data.value })}
        </div>
      )}
      {!isSame && (
        <Button size="small" loading={check.isPending} onClick={() => check.mutate()}>
          {t("prove")}
        </Button>
      )}
    </div>
  );
}

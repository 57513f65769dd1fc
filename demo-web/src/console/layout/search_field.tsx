import { ScanOutlined } from "@ant-design/icons";
import { App, Input } from "antd";
import { type ReactNode, useState } from "react";
import { useNavigate } from "react-router";
import { useUser } from "../auth/user.js";
import { describeError } from "../components/error_alert.js";
import { FEATURES } from "../features/index.js";
import { useLanguage } from "../i18n/language.js";
import { useMessages } from "../i18n/messages.js";
import { paths } from "../paths.js";
import { isCode, parseCode } from "../scanner/codes.js";
import { useScanner } from "../scanner/scanner.js";
import { playSound } from "../scanner/sounds.js";
import { MESSAGES } from "./messages.js";

/** The search field. It also takes the scans that the current page does not. */
export function SearchField(): ReactNode {
  const t = useMessages(MESSAGES);
  const [user, language, navigate] = [useUser(), useLanguage(), useNavigate()];
  const { message } = App.useApp();
  const [text, setText] = useState("");
  const search = async (query: string): Promise<void> => {
    for (const { resolveSearch } of FEATURES) {
      const path = await resolveSearch?.(query, user);
      if (path) return navigate(path);
    }
    // A long number that is no valid code may be a serial number or a patient's number.
    const isItem = /^\d+$/.test(query) ? (await parseCode(query)).readings.length > 0 : await isCode(query);
    // The query may name a patient, so it goes into the history entry's state and not into the address.
    return isItem
      ? navigate(paths.item(query), { state: { isScanned: true } })
      : navigate("/search", { state: { query } });
  };
  const open = async (scan: string): Promise<void> => {
    for (const { onScan } of FEATURES) if (await onScan?.(scan, user, navigate)) return;
    await search(scan);
  };
  const report = (error: unknown): void => {
    playSound("refusal");
    void message.error(describeError(error, language).title);
  };
  useScanner((scan) => void open(scan).catch(report), "fallback");
  const submit = (event: { preventDefault: () => void }): void => {
    event.preventDefault();
    // The user may have begun the next query meanwhile.
    if (text.trim()) search(text.trim()).then(() => setText((current) => (current === text ? "" : current)), report);
  };
  return (
    <form role="search" onSubmit={submit}>
      <Input
        type="search"
        prefix={<ScanOutlined aria-hidden />}
        aria-label={t("search")}
        placeholder={t("search")}
        autoComplete="off"
        value={text}
        onChange={({ target }) => setText(target.value)}
      />
    </form>
  );
}

import { createContext, type ReactNode, useContext, useMemo, useState } from "react";
import type { Patient } from "./api.js";

/** The user's last search and the patients they opened. It is kept only in memory, and only for this user. */
interface History {
  text: string;
  recent: Patient[];
  setText: (text: string) => void;
  remember: (patient: Patient) => void;
  clear: () => void;
}

const HistoryContext = createContext<History | undefined>(undefined);

/** Keeps the history across pages. */
export function HistoryProvider({ children }: { children: ReactNode }): ReactNode {
  const [text, setText] = useState("");
  const [recent, setRecent] = useState<Patient[]>([]);
  const actions = useMemo(
    () => ({
      setText,
      remember: (patient: Patient) =>
        setRecent((before) => [patient, ...before.filter(({ id }) => id !== patient.id)].slice(0, MAX_RECENT)),
      clear: () => (setText(""), setRecent([])),
    }),
    [],
  );
  const history = useMemo(() => ({ text, recent, ...actions }), [text, recent, actions]);
  return <HistoryContext value={history}>{children}</HistoryContext>;
}

/** Returns the history. */
export function useHistory(): History {
  const history = useContext(HistoryContext);
  if (!history) throw new Error("no user is logged in");
  return history;
}

const MAX_RECENT = 10;

import { useQueries } from "@tanstack/react-query";
import { meets, useUser } from "../auth/user.js";
import type { Todo } from "../feature.js";
import { FEATURES } from "../features/index.js";
import { useLanguage } from "../i18n/language.js";

/** The user's tasks. If `isIncomplete`, a source failed and tasks may be missing. */
export interface Todos {
  todos: (Todo & { menuPath: string | undefined })[];
  isLoading: boolean;
  isIncomplete: boolean;
}

/** Loads the tasks of all features, the most severe first, and refreshes them regularly. */
export function useTodos(): Todos {
  const [user, language] = [useUser(), useLanguage()];
  const sources = FEATURES.flatMap(({ todos = [] }) => todos).filter(({ requires }) => meets(user, requires));
  const results = useQueries({
    queries: sources.map(({ name, load, menuPath }) => ({
      queryKey: ["todos", name, language],
      queryFn: async () => (await load(user, language)).map((todo) => ({ ...todo, menuPath })),
      refetchInterval: REFRESH_MS,
    })),
  });
  const todos = results
    .flatMap(({ data = [] }) => data)
    .toSorted((a, b) => SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity));
  return {
    todos,
    isLoading: results.some(({ isPending }) => isPending),
    isIncomplete: results.some(({ isError }) => isError),
  };
}

const SEVERITIES = ["error", "warning", "info"];
const REFRESH_MS = 60_000;

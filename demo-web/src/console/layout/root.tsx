import { type ReactNode, useEffect, useRef, useState, useSyncExternalStore } from "react";
import { Outlet, useLocation, useMatches, useNavigate } from "react-router";
import { queryClient } from "../api/queries.js";
import { Login } from "../auth/login.js";
import { session } from "../auth/session.js";
import { loadUser, type User, UserContext } from "../auth/user.js";
import { ErrorAlert } from "../components/error_alert.js";
import type { PageRoute } from "../feature.js";
import { FEATURES } from "../features/index.js";
import { Frame, PublicFrame } from "./frame.js";

/** Shows the login or the console. After a session expires, the same user continues where they were. */
export function Root({ loginError }: { loginError: unknown }): ReactNode {
  const { status, generation } = useSyncExternalStore(session.subscribe, session.state);
  const { user, isCurrent, error, retry } = useSessionUser(status, generation);
  const isPublic = (useMatches().at(-1)?.handle as PageRoute | undefined)?.isPublic;
  const isForeign = useForeignEntry(status === "active" && isCurrent ? user : undefined);
  let content: ReactNode;
  if (status !== "active") {
    const login = <Login isExpired={status === "expired"} error={generation === 0 ? loginError : undefined} />;
    content = (
      <UserContext value={undefined}>
        <PublicFrame>{isPublic ? <Outlet /> : login}</PublicFrame>
      </UserContext>
    );
  } else if (isCurrent) {
    content = !isForeign && <Frame />;
  } else if (error) {
    content = (
      <PublicFrame>
        <ErrorAlert error={error} onRetry={retry} />
      </PublicFrame>
    );
  }
  if (!user) return content;
  const provided = FEATURES.reduce(
    (children, { Provider }) => (Provider ? <Provider>{children}</Provider> : children),
    content,
  );
  return (
    <UserContext key={identity(user)} value={user}>
      {provided}
    </UserContext>
  );
}

const identity = ({ member, subject }: User): string => `${member}/${subject}`;

/** Leaves a history entry that an earlier user opened, because it may hold their patient or search. Returns true meanwhile. */
function useForeignEntry(user: User | undefined): boolean {
  const [{ key }, navigate] = [useLocation(), useNavigate()];
  const [owners] = useState(() => new Map<string, string>());
  const current = user && identity(user);
  const isForeign = current !== undefined && (owners.get(key) ?? current) !== current;
  useEffect(() => {
    if (isForeign) void navigate("/", { replace: true });
    // Addresses that were typed all share the key `default`.
    else if (current !== undefined && key !== "default") owners.set(key, current);
  }, [isForeign, current, key, owners, navigate]);
  return isForeign;
}

/** Loads the user after each login. Forgets all data when the user logs out or another one logs in. */
function useSessionUser(
  status: string,
  generation: number,
): { user: User | undefined; isCurrent: boolean; error: unknown; retry: () => void } {
  const navigate = useNavigate();
  const [loaded, setLoaded] = useState<{ user: User; generation: number }>();
  const [error, setError] = useState<unknown>();
  const [attempt, setAttempt] = useState(0);
  const previous = useRef<string>(undefined);
  // The router changes pages in a later render. Until then the next user must not get the previous one's page.
  const [isLeaving, setLeaving] = useState(false);
  const isHome = useLocation().pathname === "/";
  if (isLeaving && isHome) setLeaving(false);
  useEffect(() => {
    let isCancelled = false;
    const switchTo = (user: User | undefined): void => {
      if (isCancelled) return;
      const next = user && identity(user);
      if (previous.current !== next) {
        queryClient.clear();
        setLeaving(previous.current !== undefined);
        if (previous.current !== undefined) void navigate("/", { replace: true });
      }
      previous.current = next;
      setLoaded(user && { user, generation });
    };
    setError(undefined);
    if (status === "active") loadUser().then(switchTo, setError);
    if (status === "none" && previous.current !== undefined) switchTo(undefined);
    return () => void (isCancelled = true);
  }, [status, generation, attempt, navigate]);
  return {
    user: loaded?.user,
    isCurrent: loaded?.generation === generation && !isLeaving,
    error,
    retry: () => setAttempt(attempt + 1),
  };
}

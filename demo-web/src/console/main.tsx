import "./layout/console.css";
import { createRoot } from "react-dom/client";
import { App, createRouter } from "./app.js";
import { session } from "./auth/session.js";
import { startScanner } from "./scanner/scanner.js";

// Start the session before the router, which must not see a token in the address.
const loginError = await session.start().then(
  () => undefined,
  (error: unknown) => error,
);
startScanner();

const container = document.getElementById("root");
if (container) createRoot(container).render(<App router={createRouter(loginError)} />);

// The back-forward cache would keep patients' data for the next user of this computer.
addEventListener("pagehide", () => container?.setAttribute("hidden", ""));
addEventListener("pageshow", ({ persisted }) => persisted && location.reload());

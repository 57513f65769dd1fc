// All widgets of a page with the same anchor and nodes share one session, and so one header check.

import type { Verifier } from "@medproof/verify";
import { Assessor } from "@medproof/verify/answer";
import type { Catalogue } from "@medproof/verify/explain";
import { Checker } from "@medproof/verify/flow";
import { catalogueOf } from "@medproof/verify/ui/language.js";
import { once } from "../shared/once.js";
import { catalogue as loadCatalogue } from "../shared/pinned.js";
import { verifier as loadVerifier } from "../shared/verifier.js";
import { loadAnchor } from "./anchor.js";

/** The verifier, set up for one anchor, list of nodes and language. */
export interface Connection {
  verifier: Verifier;
  catalogue: Catalogue;
  anchor: Uint8Array;
  fingerprint: string;
  isDemo: boolean;
  nodes: string[];
  assessor: Assessor;
  /** Fetches leaflets and recall orders. */
  checker: Checker;
}

/** Returns null if a node's address is invalid. Rejects if one of the widget's files is missing or was changed. */
export async function connect(anchorAddress: string, nodes: string[], language: string): Promise<Connection | null> {
  const anchorLoader = anchors.get(anchorAddress) ?? once(() => loadAnchor(anchorAddress));
  anchors.set(anchorAddress, anchorLoader);
  const [verifier, catalogue, anchor] = await Promise.all([
    loadVerifier(),
    catalogues[catalogueOf(language)](),
    anchorLoader(),
  ]);
  const key = JSON.stringify([anchorAddress, nodes]);
  const shared = connections.get(key);
  if (shared) return { ...shared, catalogue, assessor: shared.assessor.withLanguage(language, catalogue) };
  const checker = createChecker(verifier, anchor, nodes);
  if (!checker) return null;
  const client = verifier.client(anchor);
  const { fingerprint, demo: isDemo } = client.anchor();
  client.free();
  const assessor = new Assessor({ verifier, anchor, nodes, language, messages: catalogue });
  const connection = { verifier, catalogue, anchor, fingerprint, isDemo, nodes, assessor, checker };
  connections.set(key, connection);
  return connection;
}

function createChecker(verifier: Verifier, anchor: Uint8Array, nodes: string[]): Checker | null {
  try {
    return new Checker({ verifier, anchor, nodes });
  } catch (cause) {
    if (cause instanceof TypeError) return null;
    throw cause;
  }
}

const catalogues = { en: once(() => loadCatalogue("en")), "zh-Hans": once(() => loadCatalogue("zh-Hans")) };
const anchors = new Map<string, () => Promise<Uint8Array>>();
const connections = new Map<string, Connection>();

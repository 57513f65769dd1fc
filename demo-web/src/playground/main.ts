import "../shared/page.css";
import "./playground.css";
import { element } from "@medproof/verify/ui/dom.js";
import { button } from "@medproof/verify/ui/fields.js";
import { catalogue } from "../shared/pinned.js";
import { preferred } from "../shared/preferred.js";
import { verifier } from "../shared/verifier.js";
import { Page } from "./page.js";
import { examples, trusted } from "./server.js";
import { words } from "./words/index.js";

const language = preferred();

async function begin(): Promise<void> {
  const [ready, sentences] = await Promise.all([verifier(), catalogue(language)]);
  const trust = await trusted(ready);
  await new Page({ verifier: ready, trusted: trust, examples: await examples(trust) }, language, sentences).begin();
}

/** Something did not arrive. */
function failed(): void {
  const { failed: title, failedNext, again } = words(language);
  document.body.replaceChildren(element("main", {}, element("h1", {}, title), element("p", {}, failedNext), button(again, "main", () => location.reload())));
}

void begin().catch(failed);

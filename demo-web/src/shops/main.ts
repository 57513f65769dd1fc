import "../shared/page.css";
import "@medproof/verify/ui/answer/answer.css";
import "../shared/theme.css";
import "./shops.css";
import { element } from "@medproof/verify/ui/dom.js";
import { button } from "@medproof/verify/ui/fields.js";
import { answered } from "../shared/pinned.js";
import { preferred } from "../shared/preferred.js";
import { verifier } from "../shared/verifier.js";
import { example } from "./known.js";
import { Page } from "./page.js";
import { trustFile } from "./trust_file.js";
import { words } from "./words/index.js";

const language = preferred();

async function begin(): Promise<void> {
  const [ready, answer] = await Promise.all([verifier(), answered("v1/integrity.txt")]);
  const integrity = (await answer.text()).trim();
  document.head.append(element("script", { type: "module", src: "v1/medproof-verify.js", integrity }));
  const [trust, sample] = await Promise.all([trustFile(ready), example(ready)]);
  new Page(
    { verifier: ready, source: { page: new URL(".", location.href), integrity, trust }, example: sample },
    language,
  ).draw();
}

/** Something did not arrive. */
function failed(): void {
  const { failed: title, failedNext, again } = words(language);
  document.body.replaceChildren(
    element(
      "main",
      {},
      element("h1", {}, title),
      element("p", {}, failedNext),
      button(again, "main", () => location.reload()),
    ),
  );
}

void begin().catch(failed);

import { load } from "@medproof/verify";
import type { Catalogue } from "@medproof/verify/explain";
import { catalogueOf } from "@medproof/verify/ui/language.js";
import { Playground } from "./playground.js";
import { nodeRegister, sampleRegister } from "./register.js";
import { fieldWords, words } from "./words/index.js";

/** Fills `root` with the playground. With `?node` in the address, its proofs come from the page's own server. */
export async function mount(root: HTMLElement, language: string): Promise<void> {
  const [verifier, messages] = await Promise.all([
    load(),
    catalogueOf(language) === "en"
      ? import("@medproof/verify/messages/en.json")
      : import("@medproof/verify/messages/zh-Hans.json"),
  ]);
  const catalogue: Catalogue = messages.default;
  const register = new URLSearchParams(location.search).has("node") ? await nodeRegister(verifier) : sampleRegister();
  const app = { language, text: words(language), fields: fieldWords(language), catalogue, verifier };
  await new Playground(root, app, register).start();
  if (location.hash === `#${root.id}`) root.scrollIntoView();
}

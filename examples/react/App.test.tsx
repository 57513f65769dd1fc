// @vitest-environment jsdom
import { MemoryStore } from "@medproof/verify/saved";
import { codes, TestRegister } from "@medproof/verify/testing";
import { createRoot } from "react-dom/client";
import { expect, onTestFinished, test, vi } from "vitest";
import { App } from "./App";

const WAIT = { timeout: 30_000 };
const inside = (name: string) => document.querySelector(`medproof-${name}`)?.shadowRoot;
const shows = (name: string, text: string) => expect.poll(() => inside(name)?.textContent, WAIT).toContain(text);

async function press(label: string) {
  const find = () => [...(inside("answer")?.querySelectorAll("button") ?? [])].find((it) => it.textContent === label);
  (await vi.waitUntil(find, WAIT)).click();
}

async function scan(register: TestRegister, code: string) {
  const root = createRoot(document.body.appendChild(document.createElement("main")));
  onTestFinished(() => root.unmount());
  root.render(<App register={register.options} store={new MemoryStore()} />);
  await shows("scanner", "Scan the pack");
  inside("scanner")?.host.dispatchEvent(new CustomEvent("scan", { detail: { scan: code, typed: false } }));
}

test("a saved medicine shows a later recall, and its lifting", WAIT, async () => {
  const register = new TestRegister();
  await scan(register, codes.dispensed);
  await press("Yes");
  await shows("answer", "You got it");
  await press("Save to My medicines");
  await shows("saved", "No recall");
  register.recall();
  window.dispatchEvent(new Event("online"));
  await shows("saved", "Recalled. Do not take this pack.");
  register.lift();
  window.dispatchEvent(new Event("online"));
  await shows("saved", "No recall");
});

test("a lying node gets no green", WAIT, async () => {
  const register = new TestRegister();
  register.node = "lying";
  await scan(register, codes.good);
  await shows("answer", "Could not be checked");
});

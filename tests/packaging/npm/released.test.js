// What was released keeps working: a program that compiled with the types of a release compiles with today's.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { after, test } from "node:test";

const PRIVATE = /^ +(#private|private .*|protected .*);\n/gm;
const today = dirname(createRequire(import.meta.url).resolve("@medproof/verify/package.json"));
const released = join(process.env.MEDPROOF_VECTORS, "../released");
const place = mkdtempSync(join(tmpdir(), "medproof-types-"));
record(join(place, "current"));
if (process.env.MEDPROOF_RECORD) record(join(process.env.MEDPROOF_RECORD, "npm-types"));
const releases = readdirSync(released).filter((name) => existsSync(join(released, name, "npm-types")));
after(() => rmSync(place, { recursive: true }));

// One thing is taken from the first release, or added to it: what the compiler says then, or nothing.
const CHANGES = [
  ["records.d.ts", "    reasons: string[];\n", "", /Property 'reasons' is missing/],
  ["records.d.ts", "    max_age_online_ms?: number | bigint;\n", "", /"max_age_online_ms"/],
  ["records.d.ts", "    mode: Mode;\n", "    mode: Mode;\n    asked: string;\n", /Property 'asked' is missing/],
  ["records.d.ts", "    mode: Mode;\n", "    mode: Mode;\n    asked?: string;\n", null],
  ["records.d.ts", "    reasons: string[];\n", "    reasons: string[];\n    added: string;\n", null],
  ["records.d.ts", '"buyer" | ', "", /"buyer"/],
  ["records.d.ts", '"before-anchor" | ', "", /"before-anchor"/],
  ["records.d.ts", '"before-anchor" | ', '"before-anchor" | "added" | ', null],
  ["records.d.ts", "quantity_left: number", "quantity_left: string", /'string' is not assignable to type 'number'/],
  ["explain.d.ts", "interface Sentence", "interface Phrase", /'Sentence'/],
  ["explain.d.ts", "function age(", "function years(", /Property 'age' is missing/],
  ["verifier.d.ts", "    historySize(): bigint;\n", "", /Property 'historySize' is missing/],
  ["verifier.d.ts", "strict?: boolean", "strict: boolean", /parseScan/],
  ["verifier.d.ts", "strict?: boolean", "strict?: boolean, added?: string", null],
  [
    "flow/checker.d.ts",
    "    anchor: Uint8Array;\n",
    "    anchor: Uint8Array;\n    asked: string;\n",
    /Property 'asked' is missing/,
  ],
];

// Types of which callers make values. All others are answers, which may gain fields.
const MADE_BY_CALLERS = [
  "About",
  "CheckOptions",
  "ConnectOptions",
  "Message",
  "Options",
  "Policy",
  "Storage",
  "Stored",
];

const TOOLS = `
/** Refuses to compile if anything is left, and names it. */
declare function gone<Left extends never>(): void;
type Simple = string | number | bigint | boolean | null | undefined | Uint8Array;
type Arguments<A extends readonly unknown[]> = { [I in keyof A]: Extract<A[I], Simple> };
/** What each function and class that was there before takes. */
type Takes<T, Known> = { [K in keyof T as K extends Known ? K : never]: T[K] extends new (...a: infer A) => unknown ? Arguments<A> : T[K] extends (...a: infer A) => unknown ? Arguments<A> : never };
type Fields<T> = { [K in keyof T]: Extract<T[K], Simple> };
/** The words that a value, or each field that was there before, may be. */
type Words<T, Known> = T extends string ? T : { [K in keyof T as K extends Known ? K : never]: Extract<T[K], string> };
type KnownWords<T> = T extends string ? T : { [K in keyof T]: string extends T[K] ? never : Extract<T[K], string> };
`;

assert.ok(releases.length > 0);
for (const release of releases) {
  const types = join(released, release, "npm-types");
  const folder = join(place, release);
  plain(types, join(folder, "before"));
  write(join(folder, "today"), types, join(place, "current"), exportsOf(today));
  const changes = release === "1e0e874" ? CHANGES : [];
  changes.forEach(([file, from, to], number) => {
    const changed = join(folder, "changed");
    cpSync(types, changed, { recursive: true });
    const text = readFileSync(join(changed, file), "utf8");
    assert.ok(text.includes(from), from);
    writeFileSync(join(changed, file), text.replace(from, to));
    write(join(folder, `change-${number}`), types, changed, exportsOf(types));
  });
  const told = compiled(folder);

  test(`types of ${release} are still there`, () => assert.equal(told("today"), ""));

  if (changes.length === 0) continue;
  test("what is taken from the types is named", () => {
    changes.forEach(([file, from, to, expected], number) => {
      const about = `${file}: ${from.trim()} became ${to.trim()}`;
      if (expected) assert.match(told(`change-${number}`), expected, about);
      else assert.equal(told(`change-${number}`), "", about);
    });
    const { "./flow": _, ...left } = exportsOf(types);
    assert.throws(() => write(join(folder, "left"), types, types, left), /\.\/flow is gone/);
  });
}

/** Keeps today's types as those of a release. */
function record(folder) {
  cpSync(join(today, "dist"), folder, { recursive: true, filter: (path) => !/\.(js|wasm)$/.test(path) });
  cpSync(join(today, "messages"), join(folder, "messages"), {
    recursive: true,
    filter: (path) => !path.endsWith(".json"),
  });
  cpSync(join(today, "package.json"), join(folder, "package.json"));
  for (const name of readdirSync(folder, { recursive: true }).filter((name) => /\.d\.c?ts$/.test(name))) {
    writeFileSync(join(folder, name), readFileSync(join(folder, name), "utf8").replace(PRIVATE, ""));
  }
}

/** Writes a program in which the types in `now` take the place of those in `before`. */
function write(folder, before, now, exportsNow) {
  plain(now, join(folder, "now"));
  const lines = [TOOLS];
  for (const [entry, { types }] of Object.entries(exportsOf(before))) {
    assert.ok(exportsNow[entry], `${entry} is gone`);
    if (!types) continue;
    const number = lines.length;
    const [old, today] = [script(types), script(exportsNow[entry].types)];
    lines.push(
      `import * as Before${number} from "../before/shape/${old}"; import * as Now${number} from "./now/shape/${today}";`,
      `import type * as Told${number} from "../before/words/${old}"; import type * as Tells${number} from "./now/words/${today}";`,
      `export const values${number}: typeof Before${number} = Now${number};`,
      `export const takes${number}: Takes<typeof Now${number}, keyof typeof Before${number}> = null! as Takes<typeof Before${number}, unknown>;`,
      ...typeNames(join(before, types.replace("./dist/", ""))).flatMap((name) => compared(name, number)),
    );
  }
  writeFileSync(join(folder, "compared.ts"), lines.join("\n"));
}

/** The lines that compare one type: its fields, what its methods take, which words it may be. */
function compared(name, number) {
  const [old, today] = [`Before${number}.${name}`, `Now${number}.${name}`];
  const lines = [
    `gone<Exclude<keyof ${old}, keyof ${today}>>();`,
    `export const takes${number}${name}: Takes<${today}, keyof ${old}> = null! as Takes<${old}, unknown>;`,
    `export const words${number}${name}: Words<Tells${number}.${name}, keyof ${old}> = null! as KnownWords<Told${number}.${name}>;`,
  ];
  if (MADE_BY_CALLERS.includes(name))
    lines.push(`export const fields${number}${name}: Fields<${today}> = null! as Fields<${old}>;`);
  return lines;
}

/** Compiles every program in a folder at once; answers what the compiler says about one of them. */
function compiled(folder) {
  writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
  const compilerOptions = {
    strict: true,
    noEmit: true,
    target: "es2022",
    module: "nodenext",
    types: [],
    lib: ["es2023", "esnext.disposable", "dom", "dom.iterable"],
  };
  writeFileSync(join(folder, "tsconfig.json"), JSON.stringify({ compilerOptions, include: ["*/compared.ts"] }));
  const compiler = join(process.env.MEDPROOF_TOOLS_NODE, "typescript/bin/tsc");
  const { stdout, stderr, status } = spawnSync(process.execPath, [compiler, "--pretty", "false", "-p", folder], {
    cwd: folder,
    encoding: "utf8",
  });
  const errors = stdout.split(/\n(?=\S)/);
  assert.ok(status === 0 || errors.some((error) => /^(change-\d+|today)\//.test(error)), `${stdout}${stderr}`);
  return (name) => errors.filter((error) => error.startsWith(`${name}/`)).join("\n");
}

/**
 * Copies declarations so that the compiler compares what callers see. Private parts make two classes of one shape differ.
 * A method may take an answer that has gained fields; a function may not, so it becomes one. In `shape` any text stands for a
 * choice of words, since words may be added; `words` has them.
 */
function plain(from, to) {
  for (const name of readdirSync(from, { recursive: true }).filter((name) => /\.d\.c?ts$/.test(name))) {
    const seen = readFileSync(join(from, name), "utf8")
      .replace(PRIVATE, "")
      .replace("@medproof/verify/explain", `./${relative(dirname(name), "explain.js")}`)
      .replace(/^export declare function (\w+)(.*);$/gm, 'export declare const $1: { call$2 }["call"];');
    for (const [kind, text] of [
      ["words", seen],
      ["shape", seen.replace(/"[^"\n]+"(?: \| "[^"\n]+")+/g, "string")],
    ]) {
      mkdirSync(dirname(join(to, kind, name)), { recursive: true });
      writeFileSync(join(to, kind, name), text);
    }
  }
}

/** The types that a file of declarations exports, its own and others'. */
function typeNames(file) {
  const text = readFileSync(file, "utf8");
  const beside = (from) => typeNames(join(dirname(file), `${from}.d.ts`));
  const own = [...text.matchAll(/^export (?:declare )?(?:class|interface|type) (\w+)\b/gm)].map(([, name]) => name);
  const whole = [...text.matchAll(/^export (?:type )?\* from "(.*)\.js";/gm)].flatMap(([, from]) => beside(from));
  const listed = [...text.matchAll(/^export (?:type )?\{(.*)\} from "(.*)\.js";/gm)].flatMap(([, names, from]) => {
    const wanted = names.split(",").map((name) => name.trim().replace("type ", ""));
    return beside(from).filter((name) => wanted.includes(name));
  });
  return [...new Set([...own, ...whole, ...listed])];
}

/** What others can import, by name. */
function exportsOf(folder) {
  return JSON.parse(readFileSync(join(folder, "package.json"), "utf8")).exports;
}

function script(types) {
  return types.replace("./dist/", "").replace(/\.d\.(c?)ts$/, ".$1js");
}

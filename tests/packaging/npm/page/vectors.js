import { load } from "/node_modules/@medproof/verify/dist/index.js";
import { FILES, runFile } from "/tests/vectors.js";

const verifier = await load().catch((cause) => ({ failure: String(cause) }));
const results = [];
for (const name of verifier.failure ? [] : FILES) results.push(runFile(verifier, name, await (await fetch(`/vectors/${name}`)).text()));
window.outcome = { failure: verifier.failure ?? null, results };

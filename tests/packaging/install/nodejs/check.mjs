// The verdict of a saved proof: `node check.mjs ANCHOR PROOF CODE`.

import { readFileSync } from "node:fs";
import { load } from "@medproof/verify";

const [anchor, proof, code] = process.argv.slice(2);
const verifier = await load();
const client = verifier.client(readFileSync(anchor));
console.log(client.verify(code, readFileSync(proof), Date.now(), { purpose: "dispenser", mode: "carried" }).overall);

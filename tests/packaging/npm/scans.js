// How the checker reads scans: the node, the anchor and the scans come as JSON, and each answer goes out as one line.

import { text } from "node:stream/consumers";
import { load } from "@medproof/verify";
import { Checker, VolatileStorage } from "@medproof/verify/flow";

const { node, anchor, scans } = JSON.parse(await text(process.stdin));
const checker = new Checker({
  verifier: await load(),
  anchor: Buffer.from(anchor, "base64"),
  nodes: [node],
  storage: new VolatileStorage(),
});
for (const scan of scans) {
  const { verdict, scan: read } = await checker.check(scan, "dispenser");
  const isRead = read.result === "read" && !verdict.reasons.includes("identifier.scan.ambiguous");
  console.log(JSON.stringify({ reasons: verdict.reasons, reading: isRead ? read.readings[0] : null }));
}

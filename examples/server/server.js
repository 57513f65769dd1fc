// A shop's server, which checks the packs of a parcel: GET /?code=…&code=…

import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { MedProof } from "@medproof/verify";
import { sample } from "@medproof/verify/sample";

const { NODE_URL: node, ANCHOR_FILE = "anchor.mpanchor", API_KEY: key, PORT = "8080" } = process.env;
const register = node
  ? { anchor: readFileSync(ANCHOR_FILE), nodes: [node], apiKeys: key ? { [node]: key } : {} }
  : sample;
// One connection serves all requests, so that they share its queue and its header.
const medproof = await MedProof.connect(register);

const server = createServer(async (request, response) => {
  try {
    const codes = new URL(request.url ?? "", "http://localhost").searchParams.getAll("code");
    const { tone, headline, answers } = await medproof.checkMany(codes, { purpose: "dispenser" });
    const packs = answers.map((answer) => ({
      tone: answer.tone,
      headline: answer.headline,
      ...medproof.recallGrounds(answer),
    }));
    response.setHeader("content-type", "application/json");
    // Only green permits anything. Grey is no result.
    response.end(JSON.stringify({ mayShip: tone === "ok", headline, packs }));
  } catch (error) {
    console.error(error);
    response.writeHead(503).end();
  }
});
// The key lifts the limit against guessing serials, so this service must not be public.
server.listen(Number(PORT), "127.0.0.1", () => console.log(JSON.stringify(server.address())));

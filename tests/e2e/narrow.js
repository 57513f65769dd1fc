// A connection between a browser and a node that counts its bytes, and may be as slow as a bad one.

import { connect, createServer } from "node:net";
import { setTimeout as pause } from "node:timers/promises";

/** Passes on what comes for `url`; the answer has its own address, `bytes` and `requests` that passed so far, and `close`. */
export async function narrow(url, bytesPerSecond = Infinity) {
  const { hostname, port } = new URL(url);
  const sockets = new Set();
  const counted = { bytes: 0, requests: 0 };
  // All connections share the line: each piece waits for those before it.
  let free = Promise.resolve();
  const server = createServer((browser) => {
    const node = connect(Number(port), hostname);
    for (const socket of [browser, node]) {
      sockets.add(socket);
      socket.on("error", () => undefined).on("close", () => [browser, node].forEach((end) => end.destroy()));
    }
    browser.on("data", (piece) => {
      counted.requests += String(piece).match(/^(GET|POST) \S+ HTTP/gm)?.length ?? 0;
      node.write(piece);
    });
    node.on("data", (piece) => {
      counted.bytes += piece.length;
      if (bytesPerSecond === Infinity) return browser.write(piece);
      node.pause();
      free = free
        .then(() => pause((1_000 * piece.length) / bytesPerSecond))
        .then(() => {
          browser.write(piece);
          node.resume();
        });
    });
  });
  await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  const close = () =>
    new Promise((resolve) => {
      sockets.forEach((socket) => socket.destroy());
      server.close(resolve);
    });
  return Object.assign(counted, { url: `http://127.0.0.1:${server.address().port}`, close });
}

/** The address of a pack on a node's page, as its QR code has it. */
export function linkOf(node, { scan }) {
  const [, gtin, rest] = /^\]d201(\d{14})(.*)$/s.exec(scan);
  const [, serial] = /(?:^|\u001d|17\d{6})21([^\u001d]+)/.exec(rest);
  return `${node}/01/${gtin}/21/${encodeURIComponent(serial)}`;
}

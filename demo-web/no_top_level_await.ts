import type { Plugin } from "vite";

/**
 * Fails the build if a chunk has a top-level `await`. If two imports of a module that depends on such a chunk overlap,
 * Safari resolves the second before the module has run (WebKit bug 242740).
 */
export function noTopLevelAwait(): Plugin {
  return {
    name: "medproof-no-top-level-await",
    renderChunk(code, { name }) {
      if (awaits(this.parse(code))) this.error(`the chunk ${name} has a top-level await, which Safari mishandles`);
    },
  };
}

/** Returns true if a part of the syntax tree awaits outside any function. */
function awaits(node: unknown): boolean {
  if (typeof node !== "object" || node === null) return false;
  const type = "type" in node ? String(node.type) : "";
  if (type.includes("Function")) return false;
  return type === "AwaitExpression" || ("await" in node && node.await === true) || Object.values(node).some(awaits);
}

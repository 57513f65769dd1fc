// An alias of the main entry point, for programs that were written when it lacked recall notices, sellers and records.
export * from "./index.js";
export { Client as FullClient, Verifier as FullVerifier } from "./verifier.js";

export { theme as default } from "../../../src/manual/theme.ts";

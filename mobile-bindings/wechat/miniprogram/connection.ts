import { MedProof, VerifyError } from "@medproof/verify/wechat";
import { language } from "./language";
import { register } from "./register";

/** Connects to the register in the current language. */
export const connect = (): Promise<MedProof> => MedProof.connect({ ...register, language: language() });

export const isWrongBatch = (error: unknown): boolean =>
  error instanceof VerifyError && error.code === "argument.batch";

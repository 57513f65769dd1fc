// The sentences of errors, for developers. Messages for patients are in the catalogue.

/** Returns what to do about an error code. */
export function adviceFor(code: string): string {
  if (code.startsWith("trust.message.")) {
    return "The bytes are damaged or of another kind. Pass the unchanged file, such as anchor.mpanchor for an anchor.";
  }
  return ADVICE[code] ?? "Verification failed. @medproof/verify/messages/en.json explains this code.";
}

const ADVICE: Record<string, string> = {
  "argument.anchor": "Pass `anchor`: the bytes of the register's anchor.mpanchor, or their Base64.",
  "argument.api-keys": "Pass `apiKeys` as an object with addresses from `nodes` and their keys.",
  "argument.base64": "An anchor given as text must be Base64. To use a file, pass its bytes instead of its name.",
  "argument.bytes": "Pass an anchor, proof or stored state as a Uint8Array.",
  "argument.choice": "Pass an answer and one of its `question.choices` or `alternatives`.",
  "argument.contract": "Pass the contract's number as a whole number.",
  "argument.batch": "Pass a batch number of up to 20 characters, as it is printed.",
  "argument.date": "Write a date like 2028-06-15.",
  "argument.facts": "Pass an answer with its `facts` unchanged, or check the code again without them.",
  "argument.flag": "Pass true or false.",
  "argument.language": "Pass `language` as a BCP 47 tag, such as en or zh-CN.",
  "argument.list": "Pass an array without empty entries.",
  "argument.milliseconds": "Pass a time as a whole number of milliseconds.",
  "argument.mode": "Pass `mode` as standard, anonymous, exact, together or offline.",
  "argument.nodes": 'Pass `nodes` as an array of HTTP or HTTPS addresses, such as ["https://node.example"].',
  "argument.number": "Pass a whole number that is not negative.",
  "argument.options": "Pass the options as an object with only these fields:",
  "argument.saved": "Pass saved answers with their `scan`, `facts` and `replies`, not their codes.",
  "argument.storage": "Pass `storage` as an object with the methods load, save and alone.",
  "argument.text": "An argument is missing or not a string. Pass codes, purposes and dates as strings.",
  "argument.too-many": "Check at most 10,000 codes in one call.",
  "argument.verifier": "Pass `verifier: await load()`.",
  "policy.lookup": "Pass `lookup` as bucket, bucket-only or exact.",
  "policy.mode": "Pass `mode` as online or carried.",
  "policy.purpose": "Pass `purpose` as holder, buyer, dispenser or receiver.",
  "verifier.busy": "10,000 checks are waiting. Use checkMany, or try again later.",
  "verifier.failed": "The verifier stopped unexpectedly. Do not use a client after `free()`; otherwise report this.",
};

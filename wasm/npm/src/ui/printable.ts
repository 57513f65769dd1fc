// Old ledgers and other members' nodes may hold names with control or bidirectional characters.
// A right-to-left override in one name can make the strength after it, "1 mg", read as "500 mg".

/** Replaces those characters with U+FFFD. Tabs, line breaks and the separators of a scanned code stay. */
export function printable(text: string): string {
  return text.replace(UNSAFE, (found) => (HARMLESS.includes(found) ? found : "\ufffd"));
}

const UNSAFE = /[\p{Cc}\p{Bidi_Control}\u2028\u2029\u206a-\u206f\ufff9-\ufffb]/gu;
const HARMLESS = "\t\n\r\u0004\u001d\u001e";

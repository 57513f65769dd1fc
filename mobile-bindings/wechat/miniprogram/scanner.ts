/**
 * Opens WeChat's scanner. Returns the code, or null if the person cancels.
 *
 * WeChat may drop the GS separators, which the verifier repairs. It adds no symbology identifier either.
 */
export async function scanCode(): Promise<string | null> {
  try {
    // The default types leave out Data Matrix.
    const { result, scanType } = await wx.scanCode({ scanType: ["datamatrix", "barCode", "qrCode"] });
    // Without an identifier the verifier allows for keyboard errors, and must name the pack to a node.
    const isGs1 = /^\W?01\d{14}.{5}/.test(result);
    if (scanType === "DATA_MATRIX" && isGs1) return `]d1${result}`;
    if (scanType === "CODE_128" && isGs1) return `]C0${result}`;
    return scanType === "UPC_E" ? expandUpcE(result) : result;
  } catch (failure) {
    if ((failure as { errMsg?: string }).errMsg?.includes("cancel")) return null;
    throw failure;
  }
}

/** Restores the zeros that UPC-E omits. Its eight digits would otherwise be read as another product's EAN-8. */
function expandUpcE(code: string): string {
  if (code.length !== 8) return code;
  const last = Number(code[6]);
  if (last <= 2) return `${code.slice(0, 3)}${last}0000${code.slice(3, 6)}${code[7]}`;
  if (last <= 4) return `${code.slice(0, last + 1)}00000${code.slice(last + 1, 6)}${code[7]}`;
  return `${code.slice(0, 6)}0000${code.slice(6)}`;
}

/** The scanner's labels in English. */
export const english = {
  scanCode: "Scan the pack",
  choosePhoto: "Choose a photo",
  typeCode: "Type the code",
  photoReading: "Looking for a code in the photo…",
  photoCloser: "Looking again, closer and with more contrast. This takes up to 10 seconds…",
  photoNone: "No code was found in this photo. Hold the camera closer, with more light, and keep it still.",
  shopCode:
    "This is the shop’s barcode, the same on every pack. Look for the other code: a small square, or a long barcode with 20 digits.",
  cameraTitle: "Hold the code in front of the camera",
  cameraHint: "Point the camera at the square code or the 20-digit trace barcode.",
  cameraStart: "Starting the camera…",
  cameraLooking: "Looking for a code…",
  cameraOther:
    "A code was read, but it is not the code of a medicine pack. Look for a square code or a 20-digit trace barcode.",
  cameraRefused:
    "This page may not use the camera. Allow it in your browser’s settings, choose a photo, or type the code.",
  cameraNone: "No camera was found. Choose a photo or type the code.",
  cameraFault: "The camera could not be started. Another app may be using it. Choose a photo or type the code.",
  scannerFault: "The scanner could not be started. Reload the page, or type the code.",
  zoomIn: "Zoom in",
  zoomOut: "Zoom out",
  light: "Light on or off",
  productOnly: "Check only the product",
};

export type ScanWords = typeof english;

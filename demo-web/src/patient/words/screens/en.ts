/** The labels of the screens that are loaded on demand: several packs, the report and "About this page". */
export const english = {
  severalTitle: "Check several packs",
  severalIntro:
    "Scan one code after another into the field, or paste them, one per line. Add the code of a pallet or case to see whether you scanned everything in it.",
  severalWhy: "Why are you checking them?",
  severalWhyMissing: "Choose why you are checking them",
  severalCodes: "Codes, one per line",
  severalMissing: "Enter at least one code",
  severalMost: "{count} codes are too many. At most 10,000 can be checked at once.",
  severalCamera: "Add packs with the camera",
  severalConfirm: "I typed it correctly",
  severalOpen: "Full answer",
  severalOpenPack: "Full answer for {code}",
  severalGood: "{count} with no problem found",
  severalMore: "{count} more are not listed. Check fewer at once to see them.",
  severalComplete:
    "All {count} packs or cases directly in {sscc} were scanned, by their own code or by the codes of all that is in them.",
  severalIncomplete:
    "Of the {count} packs or cases directly in {sscc}, {seen} were scanned, by their own code or by the codes of all that is in them.",

  reportTitle: "Report a pack that looks wrong",
  reportIntro:
    "Do not take it or give it out. Keep the pack, its box and its leaflet. Ask a pharmacist for a replacement, and do not stop your treatment on your own.",
  reportWhat: "What looks wrong?",
  signNotGiven: "I was not given it on the recorded day",
  signSeal: "The seal is broken or missing",
  signPack: "The box or the print looks different",
  signMedicine: "The medicine looks, smells or tastes different",
  signEffect: "It works differently from before",
  signOnline: "I bought it online",
  signOther: "Something else",
  reportMissing: "Choose at least one",
  reportNote: "What did you notice? (optional)",
  reportNoteHint: "Up to 1,000 characters. Add a phone number only if you want to be contacted.",
  reportPlace: "Where did you get it? (optional)",
  reportPlaceHint: "The pharmacy, hospital or website, and the town.",
  reportTooLong: "Use at most {most} characters",
  reportPhoto: "Photo of the pack (optional)",
  reportPhotoHint:
    "Keep faces and name labels out of the picture. This device removes the photo’s location and camera data.",
  reportPhotoAdd: "Add a photo",
  reportPhotoRemove: "Remove the photo",
  reportPhotoAlt: "The photo that will be sent",
  reportPhotoUnreadable: "This file could not be read as a photo. Choose another.",
  reportSends:
    "The code, the answer and its proof go to one of the servers that check your medicines. Only its operator’s pharmacists and quality staff, and the regulator, can read your note, place and photo. These are stored encrypted, never on the shared ledger.",
  reportSend: "Send the report",
  reportSave: "Save the report as a file",
  reportSending: "Sending…",
  reportSent: "The report was sent",
  reportNumber: "Your report’s number:",
  reportNext: "What happens next",
  reportNextReview:
    "The staff who run this service now have the report. They decide whether to investigate and tell the regulator.",
  reportNextKeep:
    "Keep the pack and do not use it. Ask a pharmacist or doctor for a replacement; do not just stop your treatment.",
  reportNextReply: "You will get no reply here. Keep the report’s number in case you call.",
  reportNextErase:
    "What you added is erased after {days} days. To have it erased sooner, give the server’s operator the number.",
  reportTextKept: "Your written details were received.",
  reportTextLost:
    "The server could not store what you wrote. Save the report as a file and hand it to your pharmacist.",
  reportPhotoKept: "Your photo was received.",
  reportPhotoLost: "Your photo was not received.",
  reportPhotoRetry: "Send the photo again",
  reportOldNode: "Nothing was sent: the server cannot take a note, a place or a photo yet.",
  reportSendPlain: "Send without them",
  reportRefused: "The report could not be sent. Save it as a file and hand it to your pharmacist, or call.",
  hotline: "Call {number}",
  hotlineDetail:
    "The hotline for complaints about medicines takes reports by phone. If someone feels ill, call a doctor or an ambulance first.",

  aboutTitle: "About this page",
  aboutWhat:
    "This page does not trust servers. It checks signatures and hashes on your device, against one trust file.",
  aboutCompare: "Compare the fingerprint with the one that the regulator publishes.",
  aboutRegister: "Register",
  aboutCode: "Code that adds this register to the app",
  aboutNewest: "Newest state that this device knows",
  aboutHeight: "Block {height}",
  aboutServers: "Servers that are asked",
  aboutLookup: "What the server learnt at the last check",
  aboutNone: "Nothing was checked since the page was opened.",
  aboutPrivacy: "What leaves this device",
  aboutPrivacyDetail:
    "A check asks for a group of packs, so that the server learns the product and not the pack, where the product allows that. Your saved medicines are checked automatically when this page opens: by their group or their batch, never by their serial number. No cookie and no account is used. Answers of the last day and your saved medicines stay on this device.",
  aboutPrivacyHospital:
    "One exception: if a pack from your hospital’s records cannot be checked in a group, its code is sent to that hospital.",
  aboutForget: "Forget everything on this device",
  aboutForgetConfirm: "Yes, also delete My medicines",
  aboutForgotten: "Everything was forgotten.",
  aboutOffline: "Without a connection",
  aboutOfflineReady: "This page is saved on this device and opens without a connection.",
  aboutOfflineNot: "This page is not saved on this device yet.",
};

export type ScreenWords = typeof english;

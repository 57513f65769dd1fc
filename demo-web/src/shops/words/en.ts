import { english as shared } from "../../shared/words/en.js";

/** The labels of the page for shops, and of the example page in its zip file, in English. */
export const english = {
  ...shared,
  title: "The check on your shop's page",
  intro:
    "Beside a medicine on your page, your customers see what the register says about it. Their own device works it out.",
  exampleTitle: "How it looks",
  exampleWait: "Enter your product, and the answer about it appears here.",
  exampleInvalid: "An entry below is incomplete or wrong. Correct it, and the answer appears here.",
  formTitle: "Your page",
  product: "Product",
  productHint: "The digits under the barcode on the box. WooCommerce and Shopify read them from your shop.",
  productWrong: "This is not a product number. Enter all digits under the barcode.",
  productCheckDigit:
    "The check digit does not match: a digit is wrong or missing. Compare each one with those under the barcode.",
  more: "More choices",
  code: "Code of one pack (optional)",
  codeHint:
    "The text of the square code, if you sell one particular pack. If it belongs to another product, the answer says so.",
  codeWrong: "This code cannot be read. Copy its whole text.",
  purpose: "Who reads the answer?",
  buyer: "Somebody who is about to buy",
  holder: "Somebody who has the medicine already",
  look: "How much room is there?",
  lookSeal: "One line that opens when pressed",
  lookCard: "The whole answer",
  speaks: "Language of the answer",
  speaksPage: "Same as your page",
  seller: "Your shop's domain (optional)",
  sellerHint: "Such as shop.example. The answer then says which pharmacy in the register lists this domain as its own.",
  sellerWrong: "This is not a domain. Enter it without https:// and without a path.",
  nodes: "Servers of the register",
  nodesHint:
    "One address per line. With a second one, no single server can hide a recall. Ask the operator of the register for one.",
  nodesWrong: "Each line must be an address, such as https://node.example",
  nodesWidgetPage: "Enter the server’s address without /widget/ at the end.",
  embedTitle: "Any website: two lines",
  embedHow:
    "Paste these into the page of your medicine. They pin the script and the trust file, so the server cannot change either.",
  embedUpgrade:
    "The lines pin this version of the check, and keep working after an upgrade of this server. Copy them again to get a newer version.",
  wooHow:
    "In WordPress, choose Plugins → Add Plugin → Upload Plugin. The seal appears on every product and variation with a barcode in its GTIN field. Tag products that are not medicines with no-medproof.",
  wooDownload: "Download the plug-in",
  shopifyHow:
    "In the theme editor, add a Custom Liquid block to the product page and paste this into it. The seal follows the barcode of the chosen variant. Tag products that are not medicines with no-medproof.",
  shopifyDownload: "Download the snippet",
  shopifyUpgrade:
    "The snippet pins this version of the check, and keeps working after an upgrade of this server. Copy it again to get a newer version.",
  trustTitle: "The trust file",
  trustCompare:
    "Everything above contains the trust file with the fingerprint {fingerprint}. Compare it with the one that the operator of the register publishes.",
  trustPlugin: "The WooCommerce plug-in needs no reminder: it renews its trust file itself.",
  reminderDownload: "Add a reminder to my calendar",
  reminderTitle: "Replace the MedProof trust file on the shop's website",
  filesTitle: "Host the files yourself",
  download: "Download the zip file",
  notLoaded: "The files did not arrive. Check your connection, then press again.",
  renew:
    "Note this date: {day}. From then on, new visitors get no answer with this trust file. A month before, copy the lines or the snippet again. If you host the files yourself, download the zip file again and replace anchor.mpanchor.",
  steps: "Five steps",
  step1: "Unzip the file. It contains one folder: medproof.",
  step2: "Upload this folder to the top folder of your website, the same way as you upload pictures.",
  step3:
    "Open your website’s address with /medproof/ at the end. The example there must show an answer. It cannot do so if you open the file on your own computer.",
  step4:
    "Press the answer, then “How it was checked”. Compare the fingerprint with the one that the operator of the register publishes.",
  step5:
    "Copy the lines for your page into the page of your medicine. For each other medicine, change the number after “product”.",
  tagTitle: "The lines for your page",
  copy: "Copy the lines",
  copied: "Copied",
  selected: "Selected. Press Ctrl+C, or ⌘C, to copy",
  notStarted: "The check has not started. Ask the pharmacist about this medicine.",
  fallbackCheck: "Check it on MedProof’s own page.",
  fallbackOwner: "For the site owner",
  needsServer: "The check has not started. It needs a web server: see step 2.",
  example: "Example",
  unfinished:
    "This copy does not know your register yet. Put its trust file, anchor.mpanchor, into this folder. In index.html, replace the product number and both addresses that end in .example. The zip file of a server's own page, /widget/, has all this.",
  failed: "The page could not be loaded",
  failedNext: "Check your connection and try again.",
  again: "Try again",
};

export type ShopWords = Record<keyof typeof english, string>;

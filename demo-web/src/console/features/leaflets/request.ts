// Turns the publishing form into a request.

import type { UploadFile } from "antd";
import { printable } from "@medproof/verify/ui/printable.js";
import { preparePhoto } from "../../../shared/photo.js";
import type { Schema } from "../../api/client.js";
import { toBase64 } from "../../api/files.js";
import { InputError } from "../../components/error_alert.js";
import type { Translate } from "../../i18n/messages.js";
import type { PUBLISH_MESSAGES } from "./messages.js";

/** The form's values. Fields that it does not show are absent. */
export interface LeafletValues {
  isPasted: boolean;
  source?: UploadFile[];
  text?: string;
  pictures?: UploadFile[];
  photo?: UploadFile[];
  original?: UploadFile[];
  language?: string;
  market?: string;
  hasLots: boolean;
  lots?: string[];
  isSafetyChange: boolean;
}

type Words = Translate<keyof typeof PUBLISH_MESSAGES>;

/** Reads the chosen files. Throws an `InputError` for one that is too large or unreadable. */
export async function buildRequest(product: string, values: LeafletValues, t: Words): Promise<Schema<"NewLeaflet">> {
  const [source = new File([values.text ?? ""], "leaflet.txt")] = filesOf(values.source);
  const [pictures, [original], [chosenPhoto]] = [
    filesOf(values.pictures),
    filesOf(values.original),
    filesOf(values.photo),
  ];
  const photo = chosenPhoto && (await shrink(chosenPhoto, t));
  checkSizes([source, original], [...pictures, photo], t);
  return {
    product,
    language: values.language ?? null,
    market: values.market ?? null,
    lots: values.lots ?? [],
    safety_change: values.isSafetyChange,
    source: await encode(source, t),
    pictures: await Promise.all(pictures.map((picture) => encode(picture, t))),
    photo: photo ? await encode(photo, t) : null,
    original: original ? await encode(original, t) : null,
  };
}

const filesOf = (list: UploadFile[] = []): File[] => list.flatMap(({ originFileObj: file }) => file ?? []);

async function shrink(photo: File, t: Words): Promise<File> {
  try {
    return new File([(await preparePhoto(photo)).blob], "pack.jpg");
  } catch {
    throw new InputError(t("badPhoto", { name: printable(photo.name) }));
  }
}

/** Checks the limits before any upload, because a browser may report an oversized request as a lost connection. */
function checkSizes(documents: (File | undefined)[], pictures: (File | undefined)[], t: Words): void {
  for (const [files, most] of [
    [documents, MAX_DOCUMENT_MB],
    [pictures, MAX_PICTURE_MB],
  ] as const) {
    const large = files.find((file) => file && file.size > most * MB);
    if (large) throw new InputError(t("tooLarge", { name: printable(large.name), most }));
  }
  const total = [...documents, ...pictures].reduce((sum, file) => sum + (file?.size ?? 0), 0);
  if (total > MAX_TOTAL_MB * MB) throw new InputError(t("totalTooLarge", { most: MAX_TOTAL_MB }));
}

async function encode(file: File, t: Words): Promise<Schema<"LeafletUpload">> {
  try {
    return { name: file.name, content: await toBase64(file) };
  } catch {
    throw new InputError(t("unreadable", { name: printable(file.name) }));
  }
}

const MB = 1_000_000;
const MAX_DOCUMENT_MB = 8;
const MAX_PICTURE_MB = 1;
/** In Base64, this much fits the node's limit of 16 MiB for a request. */
const MAX_TOTAL_MB = 12;

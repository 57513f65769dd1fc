import { download } from "../../shared/download.js";
import { request } from "./client.js";

/** Uploads a file and returns the JSON response. The node detects the file's format. */
export async function uploadFile<T>(path: string, file: Blob): Promise<T> {
  return (await (await request(path, upload(file))).json()) as T;
}

/** Like `uploadFile`, for a response in lines of JSON: `{"percent":N}` while the work runs, and last the result. */
export async function uploadWithProgress<T>(
  path: string,
  file: Blob,
  onProgress: (percent: number) => void,
): Promise<T> {
  const decoder = new TextDecoder();
  const response = await request(path, upload(file), (part) => {
    const percent = [...decoder.decode(part).matchAll(/^\{"percent":(\d+)\}$/gm)].at(-1)?.[1];
    if (percent) onProgress(Number(percent));
  });
  return JSON.parse((await response.text()).trimEnd().split("\n").at(-1) ?? "") as T;
}

const upload = (body: Blob): RequestInit => ({
  method: "POST",
  body,
  headers: { "content-type": "application/octet-stream" },
});

/** Encodes a file for a JSON request. */
export function toBase64(file: Blob): Promise<string> {
  return new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.addEventListener("load", () => resolve((reader.result as string).split(";base64,")[1] ?? ""));
    reader.addEventListener("error", () => reject(reader.error));
    reader.readAsDataURL(file);
  });
}

/** Saves the response to a request as the file `name`, unless it breaks off. `onProgress` gets the bytes so far. */
export async function downloadFile(
  name: string,
  path: string,
  init: RequestInit = {},
  onProgress?: (bytes: number) => void,
): Promise<void> {
  const headers = new Headers(init.headers);
  if (!headers.has("accept")) headers.set("accept", "*/*");
  let bytes = 0;
  const response = await request(path, { ...init, headers }, (part) => onProgress?.((bytes += part.length)));
  const blob = await response.blob();
  download(name, blob.type, blob);
}

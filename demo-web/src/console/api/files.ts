import { download } from "../../shared/download.js";
import { request } from "./client.js";

/** Uploads a file and returns the JSON response. The node detects the file's format. */
export async function uploadFile<T>(path: string, file: Blob): Promise<T> {
  const response = await request(path, {
    method: "POST",
    body: file,
    headers: { "content-type": "application/octet-stream" },
  });
  return (await response.json()) as T;
}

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
  const response = await request(path, { ...init, headers });
  let bytes = 0;
  const counter = new TransformStream<Uint8Array, Uint8Array>({
    transform: (part, next) => {
      bytes += part.length;
      onProgress?.(bytes);
      next.enqueue(part);
    },
  });
  const blob = await new Response(response.body?.pipeThrough(counter), response).blob();
  download(name, blob.type, blob);
}

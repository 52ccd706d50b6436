/**
 * Moves the photos and files of one conversation out of its messages.
 *
 * @module
 */

import { type CopyFile, slugOf } from "./files.ts";

/** No format that runs code when it is opened, such as HTML or SVG. */
const extensions: ReadonlyMap<string, string> = new Map(
  Object.entries({
    "application/json": "json",
    "application/pdf": "pdf",
    "application/vnd.openxmlformats-officedocument.presentationml.presentation": "pptx",
    "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet": "xlsx",
    "application/vnd.openxmlformats-officedocument.wordprocessingml.document": "docx",
    "audio/mp3": "mp3",
    "audio/mpeg": "mp3",
    "audio/ogg": "ogg",
    "audio/wav": "wav",
    "audio/webm": "webm",
    "image/gif": "gif",
    "image/heic": "heic",
    "image/jpeg": "jpg",
    "image/png": "png",
    "image/webp": "webp",
    "text/csv": "csv",
    "text/markdown": "md",
    "text/plain": "txt",
    "video/mp4": "mp4",
    "video/webm": "webm",
  }),
);

export class Attachments {
  readonly #start: string;
  /** By their `data:` URLs. */
  readonly #found = new Map<string, { readonly path: string; readonly start: number }>();

  /** `start` begins each path. */
  constructor(start: string) {
    this.#start = start;
  }

  /** Returns the path of the file that a `data:` URL holds in base64, and any other address as it is. */
  pathOf(url: string, name: string): string {
    const [head, type = ""] = /^data:([^;,]{0,200})[^,]{0,200};base64,/i.exec(url) ?? [];
    // A tracer may have cut or redacted the contents.
    if (head === undefined || /[^\w+/=\s-]/.test(url.slice(head.length))) return url;
    const [, stem = name, named = ""] = /^(.*)\.([^.]*)$/s.exec(name) ?? [];
    const extension =
      extensions.get(type.toLowerCase()) ?? extensions.values().find((each) => each === named.toLowerCase());
    const path = `${[this.#start, this.#found.size + 1, ...slugOf(stem)].join("-")}.${extension ?? "bin"}`;
    return this.#found.getOrInsert(url, { path, start: head.length }).path;
  }

  clear(): void {
    this.#found.clear();
  }

  *files(): Generator<CopyFile, void> {
    for (const [url, { path, start }] of this.#found)
      yield { path, chunks: [Buffer.from(url.slice(start), "base64")] };
  }
}

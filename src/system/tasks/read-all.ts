import { joinBytes } from "../../core/join-bytes.ts";

/** Returns all bytes of an input; undefined if there are more than `bytesMax`. */
export async function readAll(
  source: AsyncIterable<Uint8Array> | null,
  bytesMax: number,
): Promise<Uint8Array | undefined> {
  const parts: Uint8Array[] = [];
  let size = 0;
  for await (const part of source ?? []) {
    size += part.length;
    if (size > bytesMax) return undefined;
    parts.push(part.slice());
  }
  return joinBytes(parts);
}

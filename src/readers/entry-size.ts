import type { Entry } from "../gen/converge/context/v1/context_pb.ts";

/** Metadata can outweigh the payload. */
export function sizeOf({ payload, key, metadata }: Pick<Entry, "payload" | "key" | "metadata">): number {
  let bytes = payload.length + key.length;
  for (const [name, value] of Object.entries(metadata)) bytes += name.length + value.length;
  return bytes;
}

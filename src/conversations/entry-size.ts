import type { Entry } from "../gen/converge/context/v1/context_pb.ts";

/** Metadata can outweigh the payload. */
export function sizeOf({ payload, key, metadata }: Entry): number {
  return payload.length + key.length + Object.entries(metadata).join().length;
}

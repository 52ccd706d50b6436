import { ByteWriter } from "../../src/core/byte-writer.ts";
import { copiedIdPrefix } from "../../src/core/entry-id.ts";
import type { Hasher } from "../../src/core/hasher.ts";

/** Returns the id of an entry that was loaded into another context. */
export function copiedId(target: string, source: string, id: string, hasher: Hasher): string {
  const message = new ByteWriter().raw(copiedIdPrefix(target, source)).text(id);
  return hasher.sha256(message.view()).toHex().slice(0, 32);
}

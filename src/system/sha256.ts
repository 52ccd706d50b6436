import { createHash } from "node:crypto";

/** For the few hashes of a module that has no `Hasher`. */
export const sha256Hasher = {
  sha256: (bytes: Uint8Array): Uint8Array => createHash("sha256").update(bytes).digest(),
};

export function sha256Hex(data: Uint8Array | string): string {
  return createHash("sha256").update(data).digest("hex");
}

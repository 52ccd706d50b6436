import { hex } from "../core/hex.ts";

/** Returns the SHA-256 of the text's UTF-8 as lower-case hexadecimal digits. */
export async function sha256Of(text: string): Promise<string> {
  return hex(new Uint8Array(await crypto.subtle.digest("SHA-256", new TextEncoder().encode(text))));
}

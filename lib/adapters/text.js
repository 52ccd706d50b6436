import { hex } from "../core/hex.js";
export async function sha256Of(text) {
    return hex(new Uint8Array(await crypto.subtle.digest("SHA-256", new TextEncoder().encode(text))));
}

const encoder = new TextEncoder();
export function utf8Length(text) {
    return encoder.encode(text).length;
}
export async function sha256Of(text) {
    const digest = new Uint8Array(await crypto.subtle.digest("SHA-256", encoder.encode(text)));
    return Array.from(digest, (byte) => byte.toString(16).padStart(2, "0")).join("");
}
export function quote(text) {
    return JSON.stringify(text.length > 64 ? `${text.slice(0, 64)}…` : text);
}

import { isJsonText, utf8Of } from "../../core/readable-payload.ts";

const depthMax = 500;

/** Returns a payload for `JSON.stringify`: its JSON with all digits of its numbers, or else its text, or else its bytes in base64. */
export function storedJsonOf(payload: Uint8Array): unknown {
  const text = utf8Of(payload);
  if (text === undefined) return { base64: Buffer.from(payload).toString("base64") };
  if (!isJsonText(text, depthMax)) return text;
  return JSON.parse(text, (_, value: unknown, context?: { source?: string }) =>
    typeof value === "number" && context?.source !== undefined && String(value) !== context.source
      ? (JSON as unknown as { rawJSON(text: string): unknown }).rawJSON(context.source)
      : value,
  );
}

export function dateOf(timeNs: bigint): Date {
  return new Date(Number(timeNs / 1_000_000n));
}

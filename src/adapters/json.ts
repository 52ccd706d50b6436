import { unlessThrown } from "../core/unless-thrown.ts";

export function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

const decoder = new TextDecoder("utf-8", { fatal: true });

/** Returns undefined for anything but a JSON object in UTF-8. */
export function parseObject(
  json: string | Uint8Array,
  parse: (text: string) => unknown = JSON.parse,
): Record<string, unknown> | undefined {
  const value = unlessThrown<unknown>(() => parse(typeof json === "string" ? json : decoder.decode(json)));
  return isObject(value) ? value : undefined;
}

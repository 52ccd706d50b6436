import { decodeUtf8 } from "./utf8.ts";

/** Returns undefined if `read` throws, for input that may be missing or malformed. With `kind`, other errors are thrown again. */
export function unlessThrown<Value>(
  read: () => Value,
  kind?: new (...args: never[]) => Error,
): Value | undefined {
  try {
    return read();
  } catch (error) {
    if (kind === undefined || error instanceof kind) return undefined;
    throw error;
  }
}

/** Returns undefined for anything but JSON in UTF-8. */
export function jsonIfValid(source: string | Uint8Array): unknown {
  return unlessThrown<unknown>(() => JSON.parse(typeof source === "string" ? source : decodeUtf8(source)));
}

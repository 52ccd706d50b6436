import { limits } from "../../core/limits.ts";

const MiB = 1024 * 1024;

/** The limits that follow from the setting `otlp-request-mib`. */
export interface Bounds {
  /** One request, as it is sent and decompressed. */
  readonly requestBytesMax: number;
  /** The payloads that one request becomes. Base64, escapes and the resource in each make them larger than the request. */
  readonly storedBytesMax: number;
  /** All requests that are under way. The largest one fits alone, with its decoded values and its payloads. */
  readonly heldBytesMax: number;
}

/** About how much memory one decoded value takes, apart from its text. */
export const valueBytes = 32;

/** A request is in memory as its body, as decoded text, and as payloads. */
export const copiesPerRequest = 3;

export function boundsOf(requestMib: number): Bounds {
  const requestBytesMax = requestMib * MiB;
  const storedBytesMax = Math.max(requestBytesMax, limits.otlpRequestMibDefault * MiB) * 1.5;
  const heldBytesMax =
    requestBytesMax * (copiesPerRequest - 1) + limits.otlpValuesMax * valueBytes + storedBytesMax;
  return { requestBytesMax, storedBytesMax, heldBytesMax };
}

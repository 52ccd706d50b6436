import { fieldTimeNs } from "../field-time.ts";
import { asObject } from "../json-values.ts";

/** Returns the time that an application has put into a message or its metadata, as JSON has it. */
export function createdAtOf(message: unknown): unknown {
  const [own, metadata] = [asObject(message), asObject(asObject(message)["metadata"])];
  return (
    own["createdAt"] ?? own["created_at"] ?? metadata["createdAt"] ?? metadata["created_at"] ?? undefined
  );
}

/** Takes an ISO time, or a number since 1970. Returns undefined for anything else. */
export function createdAtMs(createdAt: unknown): number | undefined {
  if (typeof createdAt !== "string" && typeof createdAt !== "number") return undefined;
  const timeMs = Number((fieldTimeNs(String(createdAt)) ?? 0n) / 1_000_000n);
  return timeMs > 0 ? timeMs : undefined;
}

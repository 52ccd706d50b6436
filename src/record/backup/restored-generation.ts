import { randomInt } from "node:crypto";
import { hostname } from "node:os";
import { generationsApart } from "../proofs/keys/new-generation.ts";

const slots = 1000;
const waitMsMax = 3000;

/**
 * Returns a generation after `current` for a restore that began at `beganMs`. It is a time, and has passed when this resolves, so a
 * later restore gets a greater one. Processes that restore in the same second take different milliseconds of it.
 */
export async function restoredGeneration(
  current: number,
  beganMs: number,
  takenAtMs: number,
): Promise<number> {
  const least = Math.max(beganMs, takenAtMs, current + generationsApart);
  // A clock that is behind cannot tell two restores apart.
  if (least - Date.now() > waitMsMax) return least + randomInt(1_000_000_000);
  const slot = (process.pid + Bun.hash.crc32(hostname())) % slots;
  const generation = least + ((slot - (least % slots) + slots) % slots);
  await Bun.sleep(Math.max(0, generation + 2 - Date.now()));
  return generation;
}

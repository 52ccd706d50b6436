/**
 * One backup at a time in a place. It needs only that a list shows what was written before: each run writes a lock file of its own,
 * and gives up if it then sees that of another. Locks of runs that are gone are deleted, which is how a run that only stood still
 * learns that it must not continue.
 *
 * @module
 */

import { randomBytes } from "node:crypto";
import { readFileSync, readlinkSync } from "node:fs";
import { hostname } from "node:os";
import { errorCode } from "../../core/errors.ts";
import { encodeUtf8 } from "../../core/utf8.ts";
import { numberOf, ofKind } from "./file-names.ts";
import { type ListedFile, type Place, tidy } from "./places/place.ts";

const aliveMs = 10_000;
const goneMs = 60_000;
const attemptsMax = 4;

export interface PlaceLock extends AsyncDisposable {
  readonly number: number;
  /** What the names of this run's files begin with. */
  readonly run: string;
  /** Rejects if another run has taken over. */
  requireHeld(): Promise<void>;
}

export async function lockPlace(place: Place): Promise<PlaceLock> {
  for (let attempt = 1; ; attempt += 1) {
    const number = 1 + greatestNumber(await place.list());
    const run = `${String(number).padStart(6, "0")}-${randomBytes(4).toHex()}`;
    await place.write(`${run}.lock`, encodeUtf8(`${process.pid}\n${machine()}`));
    await using attempted = new AsyncDisposableStack();
    const lock = attempted.use(held(place, run, number));
    const files = await place.list();
    const nowMs = files.find(({ name }) => name === `${run}.lock`)?.modifiedMs ?? 0;
    const others = files.filter(({ name }) => !name.startsWith(run));
    const locks = ofKind(others, "lock").map(({ name }) => name);
    const gone = await Promise.all(locks.map((name) => isGone(place, name, others, nowMs)));
    if (gone.every(Boolean) && greatestNumber(others) < number) {
      await place.remove(locks);
      attempted.move();
      return lock;
    }
    await attempted.disposeAsync();
    if (attempt === attemptsMax)
      throw new Error(
        `another backup is writing to ${place.name}; wait until it ends, or for ${goneMs / 1000} s if it was killed`,
      );
    // Two that began together have both given up.
    await Bun.sleep(Math.random() * 200);
  }
}

function held(place: Place, run: string, number: number): PlaceLock {
  const released = new AbortController();
  let beating: Promise<void> | undefined;
  const timer = setInterval(() => {
    beating ??= place
      .write(`${run}.alive`, encodeUtf8(new Date().toISOString()), released.signal)
      .catch(() => {})
      .finally(() => (beating = undefined));
  }, aliveMs);
  return {
    number,
    run,
    async requireHeld() {
      if ((await place.read(`${run}.lock`)) === undefined)
        throw new Error(`another backup took over ${place.name} while this one stood still; run it again`);
    },
    async [Symbol.asyncDispose]() {
      clearInterval(timer);
      released.abort();
      await beating;
      // A lock that stays expires.
      await tidy(place, [`${run}.alive`, `${run}.lock`]);
    },
  };
}

function greatestNumber(files: readonly ListedFile[]): number {
  return files.reduce((most, { name }) => Math.max(most, numberOf(name) ?? 0), 0);
}

async function isGone(
  place: Place,
  lock: string,
  files: readonly ListedFile[],
  nowMs: number,
): Promise<boolean> {
  const run = lock.slice(0, -".lock".length);
  if (files.every(({ name, modifiedMs }) => !name.startsWith(run) || nowMs - modifiedMs > goneMs))
    return true;
  const bytes = await place.read(lock);
  if (bytes === undefined) return true;
  const [pid, where] = Buffer.from(bytes).toString().split("\n");
  try {
    if (where === machine()) process.kill(Number(pid), 0);
    return false;
  } catch (error) {
    return errorCode(error) === "ESRCH";
  }
}

/** Names the space in which process ids mean something. */
function machine(): string {
  try {
    const boot = readFileSync("/proc/sys/kernel/random/boot_id", "latin1").trim();
    return `${hostname()} ${boot} ${readlinkSync("/proc/self/ns/pid")}`;
  } catch {
    return hostname();
  }
}

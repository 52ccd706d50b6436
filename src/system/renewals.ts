/**
 * Files that a running server reads again: when they have changed, and when it is told to.
 *
 * Their state is polled, because events miss what is most common: a rename over the file, a link on the way to it that is swapped,
 * a network volume.
 *
 * @module
 */

import { asError } from "../core/errors.ts";
import type { Notices } from "../core/log.ts";
import type { Clock } from "../core/ports.ts";
import { fileStamp } from "./file-access.ts";

/** Files that belong together. */
export interface Renewable {
  /** Of the notice while they cannot be used. */
  readonly name: string;
  /** Undefined for a setting that is off. */
  readonly paths: readonly (string | undefined)[];
  /** Reads them and uses what they hold. If it throws, nothing has changed. */
  renew(): void;
}

interface Followed extends Renewable {
  /** The state of the files when they were read, and at the last look. */
  read: string;
  seen: string;
}

const lookMs = 500;

export class Renewals {
  readonly #clock: Pick<Clock, "after">;
  readonly #notices: Notices;
  readonly #followed: Followed[] = [];
  #cancel = (): void => {};

  constructor(clock: Pick<Clock, "after">, notices: Notices) {
    this.#clock = clock;
    this.#notices = notices;
  }

  /** Call it before the files are read for the first time, so that no change is missed, and before `start`. */
  follow(files: Renewable): void {
    const stamp = stampOf(files);
    // Pipes cannot be read twice.
    if (stamp !== "") this.#followed.push({ ...files, read: stamp, seen: stamp });
  }

  start(): void {
    if (this.#followed.length === 0) return;
    this.#cancel = this.#clock.after(lookMs, () => {
      this.start();
      for (const files of this.#followed) {
        const stamp = stampOf(files);
        // Files that still change may be written in part.
        if (stamp !== files.read && stamp === files.seen) this.#renew(files);
        files.seen = stamp;
      }
    });
  }

  stop(): void {
    this.#cancel();
  }

  /** Reads all files now, changed or not. */
  renewAll(): void {
    for (const files of this.#followed) this.#renew(files);
  }

  #renew(files: Followed): void {
    const stamp = stampOf(files);
    try {
      files.renew();
      // After a failure they are tried again, as the cause may be outside of them.
      files.read = stamp;
      this.#notices.clear(files.name);
    } catch (error) {
      files.read = "failed";
      const detail = `the server continues with what it read before: ${asError(error).message}`;
      this.#notices.raise(files.name, { ok: true, detail: detail.replaceAll("\n", "; ") });
    }
  }
}

function stampOf({ paths }: Renewable): string {
  return paths.map((path) => (path === undefined ? "" : fileStamp(path))).join("");
}

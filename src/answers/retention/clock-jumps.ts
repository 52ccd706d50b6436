import type { Clock } from "../../core/ports.ts";

type Clocks = Pick<Clock, "nowNs" | "monotonicMs">;

const jumpMsMin = 3_600_000;
const pauseMs = 3_600_000;

/** Gives the operator time to correct a system clock that has jumped ahead. A machine that wakes from sleep looks the same. */
export class ClockJumps {
  readonly #clock: Clocks;
  /** The system clock minus the monotonic one, when it was last trusted. */
  #offsetMs: number;
  #jumpedAtMs: number | undefined;

  constructor(clock: Clocks) {
    this.#clock = clock;
    this.#offsetMs = Number(clock.nowNs()) / 1e6 - clock.monotonicMs();
  }

  /** Throws during the pause after a jump. */
  trustedNowNs(): bigint {
    const nowNs = this.#clock.nowNs();
    const monotonicMs = this.#clock.monotonicMs();
    const offsetMs = Number(nowNs) / 1e6 - monotonicMs;
    if (offsetMs - this.#offsetMs >= jumpMsMin) {
      this.#jumpedAtMs ??= monotonicMs;
      if (monotonicMs - this.#jumpedAtMs < pauseMs)
        throw new Error(
          "the system clock has jumped ahead, and is trusted after an hour; correct it if it is wrong",
        );
    }
    this.#offsetMs = offsetMs;
    this.#jumpedAtMs = undefined;
    return nowNs;
  }
}

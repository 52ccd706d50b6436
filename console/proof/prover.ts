import { readFailure } from "../../src/client/failure.ts";
import { pause } from "../../src/client/pause.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { parseVerifierKey } from "../../src/core/tlog/verifier-key.ts";
import { checkWindow, isIntact, type WindowParts } from "./check-window.ts";
import { pageHasher } from "./hasher.ts";
import { Mismatch, type ProofState } from "./state.ts";

export interface ProverParts extends Pick<WindowParts, "contextId" | "source" | "memory"> {
  readonly keys: readonly string[];
  /** Why no signature can be checked, if that is known without a call. */
  readonly obstacle: string | undefined;
  readonly signal: AbortSignal;
  readonly explain: (error: unknown) => string;
  readonly onChange: () => void;
}

const roundMs = 1000;
const retryMs = 3000;
const sliceMs = 15;
const waiting = "waiting for a checkpoint that includes it";
const changed: ProofState = {
  kind: "does not match",
  reason: "The entry does not have the hash that it came with: it was changed in storage or on its way here.",
};

/** Keeps the proof states of the entries on a page. Hashing never waits for the server, which is asked only while a state is open. */
export class Prover {
  readonly #parts: ProverParts;
  readonly #states = new WeakMap<Entry, ProofState | "intact">();
  #entries: readonly Entry[] = [];
  #open: OpenStates;
  #isHashing = false;
  #isAsking = false;
  /** Set while the log itself does not match. It is the state of every entry then. */
  alarm: ProofState | undefined;

  constructor(parts: ProverParts) {
    this.#parts = parts;
    this.#open = openStates(parts.obstacle ?? waiting);
  }

  show(entries: readonly Entry[]): void {
    this.#entries = entries;
    if (!this.#isHashing) this.#hash().catch((error: unknown) => this.#fail(error));
  }

  stateOf(entry: Entry): ProofState {
    const state = this.alarm ?? this.#states.get(entry) ?? this.#open.unchecked;
    return state === "intact" ? this.#open[entry.erased ? "erased" : "hashed"] : state;
  }

  async #hash(): Promise<void> {
    const { contextId, obstacle, signal, onChange } = this.#parts;
    this.#isHashing = true;
    const hasher = await pageHasher();
    for (;;) {
      const fresh = this.#entries.filter((entry) => !this.#states.has(entry));
      const end = performance.now() + sliceMs;
      const isDone = fresh.every((entry) => {
        this.#states.set(entry, isIntact(contextId, entry, hasher) ? "intact" : changed);
        return performance.now() < end;
      });
      if (fresh.length > 0) onChange();
      if (obstacle === undefined && !this.#isAsking) this.#ask().catch((error: unknown) => this.#fail(error));
      if (isDone) break;
      await pause(0, signal);
    }
    this.#isHashing = false;
  }

  async #ask(): Promise<void> {
    const parts = this.#parts;
    this.#isAsking = true;
    const hasher = await pageHasher();
    const keys = parts.keys.map((key) => parseVerifierKey(key, hasher));
    const settle: WindowParts["settle"] = (entry, state) => this.#states.set(entry, state);
    for (;;) {
      const open = this.#entries.filter((entry) => this.#states.get(entry) === "intact");
      if (open.length === 0) break;
      let waitMs = roundMs;
      try {
        await checkWindow(open, { ...parts, keys, hasher, settle });
        this.alarm = undefined;
        this.#open = openStates(waiting);
        parts.onChange();
      } catch (error) {
        this.#fail(error);
        waitMs = retryMs;
      }
      await pause(waitMs, parts.signal);
    }
    this.#isAsking = false;
  }

  #fail(error: unknown): void {
    const { signal, explain, onChange } = this.#parts;
    if (signal.aborted) return;
    if (error instanceof Mismatch || readFailure(error).reason === "SIGNED_HISTORY_CHANGED")
      this.alarm = { kind: "does not match", reason: explain(error) };
    else this.#open = openStates(explain(error));
    onChange();
  }
}

type OpenStates = Readonly<Record<"unchecked" | "hashed" | "erased", ProofState>>;

function openStates(why: string): OpenStates {
  const unsigned = `No signature was checked: ${why}.`;
  return {
    unchecked: {
      kind: "unchecked",
      reason: `The entry has not been compared with its hash yet. ${unsigned}`,
    },
    hashed: { kind: "hashed", reason: `The entry has the hash that it came with. ${unsigned}` },
    erased: { kind: "erased, unchecked", reason: `The server says that it was erased. ${unsigned}` },
  };
}

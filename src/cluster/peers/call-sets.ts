/**
 * Calls of one kind about many contexts, in one message. The receiver carries them out together, so that they share commits too.
 * Each means what it means alone, so the rules of replication know nothing of sets.
 *
 * @module
 */

import { LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import type { Clock } from "../../core/ports.ts";
import { fromStoreError } from "../../record/ledger/store-failure.ts";
import { StoreError } from "../../record/ledger/store-port.ts";
import { SerialQueue } from "../../system/tasks/serial.ts";
import { within } from "../../system/tasks/within.ts";
import {
  callNumber,
  callOf,
  readAnswer,
  readError,
  readRequest,
  writeAnswer,
  writeError,
  writeRequest,
} from "./codec.ts";
import type { PeerAnswer, PeerCallKind, PeerRequest, SetResult } from "./messages.ts";
import { type CallOptions, deadlineExceeded, type Peers, unknownCall } from "./peers.ts";

/** Their requests are small, and may be carried out twice. */
const setKinds = ["holding", "prepare", "adopt", "rows", "holders", "nudge"] as const;

export type SetKind = (typeof setKinds)[number];

/** The copying of more entries than this takes its own time, and its own messages. */
const shortEntriesMax = 256;
/** A set's first result waits so long for the others. */
const patienceMs = 250;

export interface CallSetsParts {
  readonly peers: Peers;
  readonly clock: Clock;
}

interface WaitingCall {
  readonly request: PeerRequest<SetKind>;
  readonly resolve: (answer: PeerAnswer<SetKind>) => void;
  readonly reject: (error: unknown) => void;
}

interface CallSet {
  readonly nodeId: string;
  readonly kind: SetKind;
  readonly timeoutMs: number;
  readonly calls: WaitingCall[];
}

/** Passes calls on. Those of one turn of the event loop share a message. */
export class CallSets implements Peers {
  readonly open: Peers["open"];
  readonly #parts: CallSetsParts;
  #gathered: CallSet[] = [];

  constructor(parts: CallSetsParts) {
    this.#parts = parts;
    this.open = (...stream) => parts.peers.open(...stream);
  }

  call<Kind extends PeerCallKind>(
    nodeId: string,
    kind: Kind,
    request: PeerRequest<Kind>,
    options: CallOptions,
  ): Promise<PeerAnswer<Kind>> {
    const { peers } = this.#parts;
    const hasOwnTerms = options.signal !== undefined || options.connectMs !== undefined;
    if (!isSetKind(kind) || hasOwnTerms || isLong(request)) return peers.call(nodeId, kind, request, options);
    const { promise, resolve, reject } = Promise.withResolvers<PeerAnswer<SetKind>>();
    const { calls } = this.#setFor(nodeId, kind, options.timeoutMs);
    calls.push({ request: request as PeerRequest<SetKind>, resolve, reject });
    return promise as Promise<PeerAnswer<Kind>>;
  }

  #setFor(nodeId: string, kind: SetKind, timeoutMs: number): CallSet {
    const last = this.#gathered.findLast(
      (set) => set.nodeId === nodeId && set.kind === kind && set.timeoutMs === timeoutMs,
    );
    if (last !== undefined && last.calls.length < limits.peerSetCallsMax) return last;
    const set: CallSet = { nodeId, kind, timeoutMs, calls: [] };
    if (this.#gathered.push(set) === 1) this.#sendSoon().catch(reportError);
    return set;
  }

  async #sendSoon(): Promise<void> {
    await this.#parts.clock.yield();
    const sets = this.#gathered;
    this.#gathered = [];
    await Promise.all(sets.map((set) => this.#send(set)));
  }

  /** Settles every call of the set. Never rejects. */
  async #send({ nodeId, kind, timeoutMs, calls }: CallSet): Promise<void> {
    const { peers, clock } = this.#parts;
    const untilMs = clock.monotonicMs() + timeoutMs;
    let left = calls;
    let options = { timeoutMs };
    try {
      while (left.length > 1) {
        const requests = left.map(({ request }) => writeRequest(kind, request));
        const { results } = await peers.call(nodeId, "set", { call: callNumber(kind), requests }, options);
        left = left.filter((call, index) => !settle(kind, call, results[index]));
        options = { timeoutMs: untilMs - clock.monotonicMs() };
        if (options.timeoutMs <= 0) throw deadlineExceeded(timeoutMs);
      }
    } catch (error) {
      for (const { reject } of left) reject(error);
      return;
    }
    for (const { request, resolve, reject } of left)
      peers.call(nodeId, kind, request, options).then(resolve, reject);
  }
}

/** Returns false if the call has to be asked again. */
function settle(kind: SetKind, call: WaitingCall, result: SetResult | undefined): boolean {
  if (result?.answer !== undefined) call.resolve(readAnswer(kind, result.answer));
  else if (result?.error !== undefined) call.reject(readError(result.error));
  else return false;
  return true;
}

/**
 * Carries out the calls of a set, each by `answer`. At least one gets its result. Those that take much longer than the first, or no
 * longer fit into the message, get none and are asked again: one slow or long context holds up no other.
 */
export async function answerSet(
  clock: Pick<Clock, "after">,
  { call, requests }: PeerRequest<"set">,
  answer: <Kind extends SetKind>(kind: Kind, request: PeerRequest<Kind>) => Promise<PeerAnswer<Kind>>,
): Promise<PeerAnswer<"set">> {
  const kind = callOf(call);
  if (kind === undefined || !isSetKind(kind)) throw unknownCall(call);
  if (requests.length === 0) return { results: [] };
  const results = requests.map((): SetResult => noResult);
  let bytes = 0;
  let isOver = false;
  const carryOut = async (request: Uint8Array, index: number): Promise<void> => {
    if (isOver || bytes >= limits.peerSetAnswerBytes) return;
    try {
      const written = writeAnswer(kind, await answer(kind, readRequest(kind, request)));
      bytes += written.length;
      results[index] = { answer: written, error: undefined };
    } catch (error) {
      const failure = error instanceof StoreError ? fromStoreError(error) : error;
      if (!(failure instanceof LedgerError)) throw failure;
      results[index] = { answer: undefined, error: writeError(failure) };
    }
  };
  // Only rows can fill a message. They share no commit, and are read in turn until it is full.
  const turns = new SerialQueue();
  const work = requests.map((request, index) =>
    kind === "rows" ? turns.run(() => carryOut(request, index)) : carryOut(request, index),
  );
  await Promise.race(work);
  await within<unknown>(clock, patienceMs, Promise.all(work), () => undefined);
  isOver = true;
  return { results: [...results] };
}

const noResult: SetResult = { answer: undefined, error: undefined };

function isLong(request: PeerRequest<PeerCallKind>): boolean {
  if ("through" in request) return request.through - request.after > shortEntriesMax;
  return "target" in request && request.target.latest > shortEntriesMax;
}

function isSetKind(kind: PeerCallKind): kind is SetKind {
  return (setKinds as readonly PeerCallKind[]).includes(kind);
}

import type { PeerAnswer, PeerCallKind, PeerRequest } from "../../../src/cluster/peers/messages.ts";
import type { CallOptions, Peers } from "../../../src/cluster/peers/peers.ts";
import type { SeededRandom } from "../harness/seeded-random.ts";
import type { Process } from "./process.ts";
import { isLedgerError, type Program } from "./program.ts";
import type { StoryTrace } from "./story-trace.ts";
import type { VirtualTime } from "./virtual-time.ts";

/** How calls travel. Rates are of 1, of requests and again of answers. */
export interface PeerConditions {
  readonly lossRate: number;
  readonly delayMsMin: number;
  readonly delayMsTail: number;
  /** What takes up to `lateMs` longer than others. */
  readonly lateRate: number;
  readonly lateMs: number;
  /** Requests that come twice, the second time as late. */
  readonly duplicateRate: number;
}

/** A network inside one building on a good day. */
export const goodPeerConditions: PeerConditions = {
  lossRate: 0,
  delayMsMin: 0.2,
  delayMsTail: 1,
  lateRate: 0,
  lateMs: 0,
  duplicateRate: 0,
};

/** What a process answers. */
export type PeerServer = <Kind extends PeerCallKind>(
  from: string,
  kind: Kind,
  request: PeerRequest<Kind>,
) => Promise<PeerAnswer<Kind>>;

/** One end of a call. */
interface Endpoint {
  readonly nodeId: string;
  readonly process: Process;
  readonly program: Program;
}

interface Serving extends Endpoint {
  readonly server: PeerServer;
}

/** A request as it travels. */
interface Sent {
  readonly caller: Endpoint;
  readonly kind: PeerCallKind;
  readonly bytes: Uint8Array;
}

/** After so long without a sign of life a connection is taken for broken. */
const silenceMs = 4000;
const unknownReasons: readonly string[] = ["PEER_CALL_UNKNOWN", "FORWARD_UNKNOWN"];

/** Calls between simulated nodes, in the encoding in which they travel in truth: each takes its time; requests and answers may be lost, late, and the former come twice. */
export class SimulatedPeers {
  conditions: PeerConditions;
  calls = 0;
  /** Those that arrived at another program than the caller's. */
  callsAcrossVersions = 0;
  /** Messages that the other side could not have read, by kind. */
  readonly notUnderstood = new Set<string>();
  readonly #time: VirtualTime;
  readonly #random: SeededRandom;
  readonly #trace: StoryTrace;
  readonly #servers = new Map<string, Serving>();
  /** The highest protocol version that each node has ever announced. */
  readonly #announced = new Map<string, number>();
  readonly #cuts = new Map<string, number>();

  constructor(parts: {
    time: VirtualTime;
    random: SeededRandom;
    trace: StoryTrace;
    conditions: PeerConditions;
  }) {
    this.#time = parts.time;
    this.#random = parts.random;
    this.#trace = parts.trace;
    this.conditions = parts.conditions;
  }

  serve(endpoint: Endpoint, server: PeerServer): void {
    const { nodeId, program } = endpoint;
    this.#trace.note(this.#time.nowMs, nodeId, "starts with protocol", program.peerProtocol.max);
    this.#servers.set(nodeId, { ...endpoint, server });
    this.#announced.set(nodeId, Math.max(program.peerProtocol.max, this.#announced.get(nodeId) ?? 0));
  }

  crash(nodeId: string): void {
    this.#servers.delete(nodeId);
  }

  /** Nothing goes from one node to another until the returned function is called. */
  cut(from: string, to: string): () => void {
    const link = `${from} ${to}`;
    let isCut = true;
    this.#cuts.set(link, (this.#cuts.get(link) ?? 0) + 1);
    return () => {
      if (isCut) this.#cuts.set(link, (this.#cuts.get(link) ?? 1) - 1);
      isCut = false;
    };
  }

  isCut(from: string, to: string): boolean {
    return (this.#cuts.get(`${from} ${to}`) ?? 0) > 0;
  }

  /** The peers of one process. */
  of(caller: Endpoint): Peers {
    return {
      call: (to, kind, request, options) => this.#call({ caller, to, kind, request }, options),
      open: () => {
        throw new Error("no streams in this simulation");
      },
    };
  }

  /** Takes bytes for what they are not: what nodes say to each other is to be understood, whatever goes wrong. */
  #read<T>(kind: PeerCallKind, read: () => T): T {
    try {
      return read();
    } catch (error) {
      this.notUnderstood.add(`${kind}: ${String(error)}`);
      throw error;
    }
  }

  async #call<Kind extends PeerCallKind>(
    call: {
      readonly caller: Endpoint;
      readonly to: string;
      readonly kind: Kind;
      readonly request: PeerRequest<Kind>;
    },
    options: CallOptions,
  ): Promise<PeerAnswer<Kind>> {
    const { caller, to, kind } = call;
    const { nodeId: from, process, program } = caller;
    const { signal, connectMs, timeoutMs } = options;
    if (signal?.aborted === true) throw program.cancelled();
    const sent = { caller, kind, bytes: this.#read(kind, () => program.writeRequest(kind, call.request)) };
    this.calls += 1;
    return await new Promise((resolve, reject) => {
      let isOver = false;
      const end = (what: string, settle: () => void): void =>
        process.deliver(() => {
          if (isOver) return;
          isOver = true;
          cancel();
          signal?.removeEventListener("abort", abort);
          this.#trace.note(this.#time.nowMs, from, to, kind, what);
          settle();
        });
      // A connection on which nothing comes is cut.
      const waitMs = Math.min(timeoutMs, silenceMs);
      const cancel = this.#time.after(waitMs, () =>
        end("late", () => reject(program.deadlineExceeded(waitMs))),
      );
      const abort = (): void => end("cancelled", () => reject(program.cancelled()));
      signal?.addEventListener("abort", abort);
      const down = (): void => end("down", () => reject(program.unreachable(to, "there is no connection")));
      // The connection over a cut link may have broken already. Then the caller knows that nothing was sent.
      if (connectMs !== undefined && this.isCut(from, to) && this.#random.chance(0.5)) {
        this.#time.after(connectMs, down);
        return;
      }
      const arrive = (): void => {
        const target = this.#servers.get(to);
        if (target === undefined) {
          this.#travel(to, from, down);
          return;
        }
        target.process.deliver(() => {
          this.#answer(target, sent).then(
            (bytes) => {
              const answer = this.#read(kind, () => program.readAnswer(kind, bytes));
              this.#trace.detail(this.#time.nowMs, from, to, kind, call.request, answer);
              this.#travel(to, from, () => end("answer", () => resolve(answer)));
            },
            (error: unknown) => {
              this.#trace.detail(this.#time.nowMs, from, to, kind, call.request, error);
              const told = isLedgerError(error) ? program.readError(target.program.writeError(error)) : error;
              this.#travel(to, from, () => end("error", () => reject(told)));
            },
          );
        });
      };
      this.#travel(from, to, arrive);
      // A connection brings nothing twice; what nodes tell each other may come twice all the same, and does no harm.
      const { duplicateRate } = this.conditions;
      if (kind !== "forward" && this.#random.chance(duplicateRate)) this.#travel(from, to, arrive, true);
    });
  }

  async #answer(target: Serving, { caller, kind: sentKind, bytes }: Sent): Promise<Uint8Array> {
    const { nodeId, program, server } = target;
    if (program !== caller.program) this.callsAcrossVersions += 1;
    const number = caller.program.callNumber(sentKind);
    const kind = program.callOf(number);
    try {
      if (kind === undefined) throw program.unknownCall(number);
      const request = this.#read(kind, () => program.readRequest(kind, bytes));
      const answer = await server(caller.nodeId, kind, request);
      return this.#read(kind, () => program.writeAnswer(kind, answer));
    } catch (error) {
      const isUnknown = isLedgerError(error) && unknownReasons.includes(error.facts.reason);
      // After a downgrade, the caller may still go by the earlier announcement.
      if (isUnknown && this.#announced.get(nodeId) === program.peerProtocol.max)
        this.notUnderstood.add(`${sentKind}: sent to a node that never announced a version that knows it`);
      throw error;
    }
  }

  #travel(from: string, to: string, arrived: () => void, isLate = false): void {
    const { lossRate, delayMsMin, delayMsTail, lateRate, lateMs } = this.conditions;
    if (this.isCut(from, to) || this.#random.chance(lossRate)) return;
    const late = isLate || this.#random.chance(lateRate) ? this.#random.between(0, lateMs) : 0;
    this.#time.after(delayMsMin + this.#random.exponential(delayMsTail) + late, arrived);
  }
}

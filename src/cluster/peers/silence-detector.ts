import type { Clock } from "../../core/ports.ts";
import { hasReason } from "../rules/failures.ts";
import type { PeerAnswer, PeerCallKind, PeerRequest } from "./messages.ts";
import type { CallOptions, Peers } from "./peers.ts";

export interface SilenceDetectorParts {
  readonly peers: Peers;
  readonly clock: Pick<Clock, "after" | "monotonicMs">;
  /** As gossip has it. */
  readonly isAlive: (nodeId: string) => boolean;
}

/** An answer shows for so long that a node is there. Calls that wait for longer without any cause a probe. */
const freshMs = 100;
/** For the answer to a probe. */
const probeMs = 900;
/** Between the probes of a silent node. */
const probeAgainMs = 200;
/** Every version answers what it has of a context, and writes nothing for that. */
const probeRequest: PeerRequest<"holding"> = { contextId: "probe" };
/** Errors that are no word from a working node. */
const unanswered = ["PEER_UNREACHABLE", "PEER_LOST", "PEER_TIMEOUT", "PEER_STARTING", "PEER_BUSY"];

interface Contact {
  readonly nodeId: string;
  /** Calls that wait for their answers. */
  waiting: number;
  answeredMs: number;
  isSilent: boolean;
  probe: Promise<void> | undefined;
  cancelTimer: (() => void) | undefined;
}

/**
 * Passes calls on, and notices within a second that a node has stopped answering them; gossip takes many seconds to call it dead.
 * The verdict is this node's alone and may be wrong, so no guarantee rests on it. Sends nothing while no call waits or fails.
 */
export class SilenceDetector implements Peers {
  readonly open: Peers["open"];
  readonly #parts: SilenceDetectorParts;
  readonly #contacts = new Map<string, Contact>();
  #isStopped = false;

  constructor(parts: SilenceDetectorParts) {
    this.#parts = parts;
    this.open = (...stream) => parts.peers.open(...stream);
  }

  /** True from a probe that failed until the next answer. */
  isSilent(nodeId: string): boolean {
    return this.#contacts.get(nodeId)?.isSilent === true;
  }

  /** Brings {@link isSilent} up to date: waits for a probe, unless the node has just answered or is known to be silent. */
  async check(nodeId: string): Promise<void> {
    const contact = this.#contactOf(nodeId);
    if (!contact.isSilent && !this.#isFresh(contact)) await this.#probe(contact);
  }

  async call<Kind extends PeerCallKind>(
    nodeId: string,
    kind: Kind,
    request: PeerRequest<Kind>,
    options: CallOptions,
  ): Promise<PeerAnswer<Kind>> {
    const contact = this.#contactOf(nodeId);
    contact.waiting += 1;
    this.#watch(contact);
    try {
      const answer = await this.#parts.peers.call(nodeId, kind, request, options);
      this.#answered(contact);
      return answer;
    } catch (error) {
      const isNews = !contact.isSilent && hasReason(error, ...unanswered) && this.#parts.isAlive(nodeId);
      if (isNews) this.#probe(contact).catch(reportError);
      throw error;
    } finally {
      contact.waiting -= 1;
    }
  }

  stop(): void {
    this.#isStopped = true;
    for (const { cancelTimer } of this.#contacts.values()) cancelTimer?.();
  }

  #contactOf(nodeId: string): Contact {
    return this.#contacts.getOrInsertComputed(nodeId, newContact);
  }

  #isFresh({ answeredMs }: Contact): boolean {
    return this.#parts.clock.monotonicMs() - answeredMs < freshMs;
  }

  #answered(contact: Contact): void {
    contact.answeredMs = this.#parts.clock.monotonicMs();
    contact.isSilent = false;
  }

  /** Looks at a node again and again, as long as calls wait for it or it is silent. */
  #watch(contact: Contact): void {
    if (this.#isStopped || contact.cancelTimer !== undefined) return;
    const { clock, isAlive } = this.#parts;
    contact.cancelTimer = clock.after(contact.isSilent ? probeAgainMs : freshMs, () => {
      contact.cancelTimer = undefined;
      if (!isAlive(contact.nodeId)) this.#contacts.delete(contact.nodeId);
      else if (!contact.isSilent && contact.waiting === 0) return;
      else if (this.#isFresh(contact)) this.#watch(contact);
      else this.#probe(contact).catch(reportError);
    });
  }

  #probe(contact: Contact): Promise<void> {
    contact.probe ??= this.#ask(contact).finally(() => {
      contact.probe = undefined;
      this.#watch(contact);
    });
    return contact.probe;
  }

  async #ask(contact: Contact): Promise<void> {
    const { nodeId, answeredMs } = contact;
    try {
      await this.#parts.peers.call(nodeId, "holding", probeRequest, { timeoutMs: probeMs });
      this.#answered(contact);
    } catch (error) {
      if (!hasReason(error, ...unanswered)) this.#answered(contact);
      else if (contact.answeredMs === answeredMs) contact.isSilent = true;
    }
  }
}

function newContact(nodeId: string): Contact {
  const answeredMs = Number.NEGATIVE_INFINITY;
  return { nodeId, waiting: 0, answeredMs, isSilent: false, probe: undefined, cancelTimer: undefined };
}

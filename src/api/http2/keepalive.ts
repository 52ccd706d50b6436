import { frameType, payloadBytesMax } from "./frames.ts";
import type { Sender } from "./sender.ts";

/** The time between two calls of {@link Keepalive.check}. TCP alone takes minutes to notice a dead client. */
export const keepaliveMs = 15_000;
/** A client with a backlog may take no bytes for this long, after the time for those that it has taken. */
export const stalledMs = 120_000;
/** A proxy reads megabytes at once, and then nothing until its own client has worked through them. This is the time for that. */
const readingMsPerByte = 1;
export const readingMsMax = 3_600_000;
/** From this many unconfirmed bytes on, a ping may be waiting behind them. It is the size of nginx's buffer. */
const backlogBytesMin = 4096;

/** `silent`: no answer to a ping. `stalled`: no byte of a backlog was taken for too long. */
export type KeepaliveFailure = "silent" | "stalled";

/** Decides whether a client is alive: it answers pings, or it takes or sends the bytes that a ping waits behind. */
export class Keepalive {
  readonly #sender: Sender;
  /** The ping without an echo, and the number of body bytes that were sent before it. */
  #ping: { readonly payload: Uint8Array; readonly bodyBytes: number } | undefined;
  #confirmedBytes = 0;
  /** These two are reset by each check. */
  #uploadedBytes = 0;
  #hasTakenBytes = false;
  #quietMs = 0;
  /** What is left of the time for the bytes that the client has taken. */
  #readingMs = 0;

  constructor(sender: Sender) {
    this.#sender = sender;
  }

  get awaitsEcho(): boolean {
    return this.#ping !== undefined;
  }

  /** Body bytes were sent that the client may not have read yet. */
  get hasBacklog(): boolean {
    return this.#sender.bodyBytes - this.#confirmedBytes >= backlogBytesMin;
  }

  /** Sends a ping, unless one is on its way. Returns the reason if the client is to be cut. */
  check(): KeepaliveFailure | undefined {
    const { hasBacklog } = this;
    const isReading = this.#hasTakenBytes || this.#readingMs > 0;
    const isActive = this.#uploadedBytes >= payloadBytesMax || (hasBacklog && isReading);
    this.#readingMs = Math.max(0, this.#readingMs - keepaliveMs);
    this.#uploadedBytes = 0;
    this.#hasTakenBytes = false;
    this.#quietMs = isActive || this.#ping === undefined ? 0 : this.#quietMs + keepaliveMs;
    if (this.#ping === undefined) this.#sendPing();
    if (hasBacklog) return this.#quietMs >= stalledMs ? "stalled" : undefined;
    return this.#quietMs > 0 ? "silent" : undefined;
  }

  /** The client has sent bytes of a request. On a slow link its echo waits behind them. */
  uploaded(bytes: number): void {
    this.#uploadedBytes += bytes;
  }

  /** The client has taken bytes of answers. `confirmedBytes` is their number, if the client has told it. */
  tookBytes(confirmedBytes = 0): void {
    this.#hasTakenBytes = true;
    this.#readingMs = Math.min(readingMsMax, this.#readingMs + confirmedBytes * readingMsPerByte);
  }

  echoed(payload: Buffer): void {
    if (this.#ping === undefined || !payload.equals(this.#ping.payload)) return;
    this.#confirmedBytes = this.#ping.bodyBytes;
    this.#ping = undefined;
  }

  #sendPing(): void {
    const payload = crypto.getRandomValues(new Uint8Array(8));
    this.#ping = { payload, bodyBytes: this.#sender.bodyBytes };
    this.#sender.control(frameType.ping, 0, 0, payload);
  }
}

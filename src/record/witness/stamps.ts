/**
 * Trusted times of the log of logs. They are entries of the ledger, so that backups and replicas have them: the first one after an
 * entry is the best there will ever be.
 *
 * @module
 */

import { asError } from "../../core/errors.ts";
import { timestampsPrefix } from "../../core/own-contexts.ts";
import type { Random } from "../../core/ports.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { decodeUtf8, encodeUtf8 } from "../../core/utf8.ts";
import type { LedgerApi } from "../ledger/ledger-api.ts";
import { appendOwnRecord, OwnContextReader } from "../own-contexts/own-context.ts";
import { verifyTimestamp } from "../proofs/timestamp-signature.ts";
import { checkpointIn } from "../../core/tlog/checkpoint.ts";
import { answersRequest, readTimestamp, timestampRequest } from "../../core/tlog/timestamp.ts";
import type { Stamp } from "../../core/tlog/two-steps.ts";
import { stampLines } from "./metrics.ts";
import { post, withDeadline } from "./call-outsider.ts";
import type { WitnessParts } from "./witness.ts";

export interface StampsParts extends Pick<WitnessParts, "hasher" | "clock" | "notices"> {
  readonly ledger: () => Pick<LedgerApi, "append" | "get">;
  readonly random: Random;
}

export interface Authority {
  readonly url: string;
  readonly intervalMs: number;
}

interface StoredStamp extends Stamp {
  readonly sequence: number;
  /** By this node's clock. */
  readonly storedMs: number;
}

const notice = "timestamp";

export class Stamps {
  readonly #parts: StampsParts;
  #stampedMs = 0;

  constructor(parts: StampsParts) {
    this.#parts = parts;
  }

  /** Has a checkpoint stamped if the last stamp of its log is old enough. A failure is told, and tried again with the next call. */
  async stampIfDue(checkpoint: string, { url, intervalMs }: Authority, signal: AbortSignal): Promise<void> {
    const { ledger, clock, notices } = this.#parts;
    try {
      const { origin, size } = checkpointIn(checkpoint);
      if (size === 0) return;
      const nowMs = Number(clock.nowNs() / 1_000_000n);
      const last = await this.#read(origin, "newest");
      this.#stampedMs = last?.storedMs ?? 0;
      if (Math.abs(nowMs - this.#stampedMs) >= intervalMs) {
        const response = await this.#ask(url, checkpoint, withDeadline(signal));
        const time = new Date(readTimestamp(response).timeMs);
        const value = { time, checkpoint, response: response.toBase64() };
        await appendOwnRecord(ledger(), timestampsPrefix + origin, { key: "stamp", value });
        this.#stampedMs = nowMs;
      }
      notices.clear(notice);
    } catch (error) {
      if (!signal.aborted)
        notices.raise(notice, { ok: true, detail: `no trusted time was added: ${asError(error).message}` });
    }
  }

  /** Returns the first stamp of a log for which `holds`, which then holds for all later ones. Evidence does without one that cannot be read. */
  async first(origin: string, holds: (stamp: Stamp) => Promise<boolean>): Promise<Stamp | undefined> {
    const holding = async (sequence: number | "newest"): Promise<StoredStamp | undefined> => {
      const stamp = await this.#read(origin, sequence);
      return stamp !== undefined && (await holds(stamp)) ? stamp : undefined;
    };
    let found = await holding("newest");
    for (let failing = 0; found !== undefined && found.sequence - failing > 1;) {
      const middle = Math.floor((failing + found.sequence) / 2);
      const stamp = await holding(middle);
      if (stamp === undefined) failing = middle;
      else found = stamp;
    }
    return found;
  }

  metrics(): string {
    return stampLines(this.#stampedMs);
  }

  async #ask(url: string, checkpoint: string, signal: AbortSignal): Promise<Uint8Array> {
    const { hasher, random } = this.#parts;
    const digest = hasher.sha256(encodeUtf8(checkpoint));
    const nonce = new Uint8Array(8);
    random.fill(nonce);
    const { status, body } = await post(
      url,
      "application/timestamp-query",
      timestampRequest(digest, nonce),
      signal,
    );
    if (status < 200 || status > 299) throw new Error(`--timestamp-url answers with the status ${status}`);
    if (!answersRequest(readTimestamp(body), digest, nonce))
      throw new Error("the authority has answered another request");
    verifyTimestamp(body);
    return body;
  }

  /** Returns undefined if there is no such entry, or it cannot be read, or is no stamp: older versions let clients append there. */
  async #read(origin: string, sequence: number | "newest"): Promise<StoredStamp | undefined> {
    const { ledger, hasher } = this.#parts;
    const reader = new OwnContextReader(ledger(), timestampsPrefix + origin);
    try {
      const entry = sequence === "newest" ? (await reader.newest()).entries[0] : await reader.at(sequence);
      if (entry === undefined) return undefined;
      const stored = JSON.parse(decodeUtf8(entry.payload)) as Record<"checkpoint" | "response", string>;
      const [checkpoint, response] = [stored.checkpoint, Uint8Array.fromBase64(stored.response)];
      checkpointIn(checkpoint);
      if (!sameBytes(readTimestamp(response).digest, hasher.sha256(encodeUtf8(checkpoint)))) return undefined;
      return {
        checkpoint,
        response,
        sequence: entry.sequence,
        storedMs: Number(entry.appendedAtNs / 1_000_000n),
      };
    } catch {
      return undefined;
    }
  }
}

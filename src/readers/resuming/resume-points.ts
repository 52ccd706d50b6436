/**
 * The resume points of a thread's running conversations. A point never changes, so any number of calls may use it.
 *
 * @module
 */

import { shares } from "../../core/memory-shares.ts";
import { upkeep } from "../../core/memory-upkeep.ts";
import { sizeOfData } from "../formats/otel/plain-data.ts";
import type { DecodedTraces } from "../read-progress.ts";
import type { ResumePoint } from "./resume-point.ts";

interface Kept {
  /** Missing for a while after one has not fitted. */
  readonly point: ResumePoint | undefined;
  readonly bytes: number;
  /** In the time of the upkeep. */
  readonly expiresMs: number;
}

interface KeptTraces {
  readonly decoded: DecodedTraces;
  readonly bytes: number;
  readonly expiresMs: number;
}

const lifeMs = 1_800_000;
const decodedLifeMs = 180_000;
/** Some conversations never fit their points, and each attempt is a reading in vain. */
const pauseMs = 120_000;
const bytesOf = { point: 1024, item: 448, claim: 48, trace: 4096 } as const;

export class ResumePoints {
  /** By the id of the conversation, the oldest first. */
  readonly #kept = new Map<string, Kept>();
  /** The open turns of points. They only save time, so a point that finds no room for them displaces none. */
  readonly #decoded = new Map<string, KeptTraces>();
  #bytes = 0;
  #decodedBytes = 0;

  get isEmpty(): boolean {
    return this.#kept.size === 0;
  }

  get(id: string): ResumePoint | undefined {
    return this.#kept.get(id)?.point;
  }

  /** Gives them only once, because a reading changes them. */
  takeDecoded(id: string): DecodedTraces | undefined {
    const { decoded, bytes = 0 } = this.#decoded.get(id) ?? {};
    this.#decoded.delete(id);
    this.#decodedBytes -= bytes;
    return decoded;
  }

  /** Returns false if the conversation gets none for now. */
  keep(point: ResumePoint, decoded?: DecodedTraces): boolean {
    const { id } = point;
    if (this.#kept.has(id) && this.get(id) === undefined) return false;
    this.#set(id, { point, bytes: sizeOfPoint(point), expiresMs: upkeep.nowMs + lifeMs });
    if (decoded !== undefined && this.#kept.has(id)) this.#keepDecoded(id, decoded);
    return this.#kept.has(id);
  }

  /** Drops a point that has not fitted. */
  reject(id: string): void {
    this.#set(id, { point: undefined, bytes: bytesOf.point, expiresMs: upkeep.nowMs + pauseMs });
  }

  forget(contextIds: ReadonlySet<string>): void {
    for (const [id, { point }] of this.#kept) {
      const traces = point === undefined ? [] : [...point.closed.traces.keys(), ...point.openTraces];
      if ([id, ...traces].some((contextId) => contextIds.has(contextId))) this.#remove(id);
    }
  }

  clear(): void {
    this.#kept.clear();
    this.#decoded.clear();
    this.#bytes = this.#decodedBytes = 0;
  }

  /** As in `ExpiringCache`. */
  expire(nowMs: number): number {
    const bytesBefore = this.#bytes + this.#decodedBytes;
    for (const [id, { expiresMs }] of this.#kept) if (expiresMs < nowMs) this.#remove(id);
    for (const [id, { expiresMs }] of this.#decoded) if (expiresMs < nowMs) this.takeDecoded(id);
    return bytesBefore - this.#bytes - this.#decodedBytes;
  }

  #keepDecoded(id: string, decoded: DecodedTraces): void {
    const bytes = decoded.traces
      .values()
      .reduce((sum, { reader }) => sum + bytesOf.trace + reader.keptBytes, decoded.shared.keptBytes);
    if (this.#decodedBytes + bytes > shares.openTurnsBytes) return;
    this.#decoded.set(id, { decoded, bytes, expiresMs: upkeep.nowMs + decodedLifeMs });
    this.#decodedBytes += bytes;
  }

  #set(id: string, kept: Kept): void {
    this.#remove(id);
    this.#kept.set(id, kept);
    this.#bytes += kept.bytes;
    for (const oldest of this.#kept.keys()) {
      if (this.#bytes <= shares.resumePointsBytes) break;
      this.#remove(oldest);
    }
  }

  #remove(id: string): void {
    this.#bytes -= this.#kept.get(id)?.bytes ?? 0;
    this.#kept.delete(id);
    this.takeDecoded(id);
  }
}

function sizeOfPoint({ closed, overlap, claims }: ResumePoint): number {
  const steps = [...closed.steps, ...overlap];
  const items = steps.length + closed.feedback.size + closed.evaluations.length;
  const texts = [
    closed.namingSpans,
    steps.flatMap(({ error }) => error ?? []),
    closed.evaluations.map(({ name, label }) => [name, label]),
  ];
  return bytesOf.point + bytesOf.item * items + bytesOf.claim * claims.size + sizeOfData(texts);
}

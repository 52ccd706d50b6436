/**
 * Checks reads of the newest entries, with and without a key, while servers of two versions append and erase.
 *
 * @module
 */

import { until } from "../../../test/support/until.ts";
import { type Json, methods, mustCall } from "../world/call.ts";

const contextId = "newest";
const keys = ["checkpoint", "write"] as const;
const recordKey = "converge-ledger/erasure";
/** A server may answer from memory only when a read is repeated. */
const repeats = 3;
const patienceMs = 30_000;

interface Entry {
  readonly sequence: string;
  readonly key?: string;
  readonly payload?: string;
  readonly contentHash?: string;
  readonly erased?: Json;
}

/** Keeps a context of its own, and a model of it, over all steps of a trial. */
export class NewestReads {
  readonly #model: Entry[] = [];
  readonly #found: string[] = [];
  #reads = 0;
  #erasures = 0;

  get summary(): string {
    return `${this.#reads} reads of the newest entries and ${this.#erasures} erasures`;
  }

  /**
   * Appends and erases through each server in turn, and reads through all of them after each change. Also reads `busyContexts`,
   * to which others append. Returns the wrong answers. All servers must be up.
   */
  async check(urls: readonly string[], busyContexts: readonly string[]): Promise<readonly string[]> {
    await this.#readAt(urls, "at the start of a step");
    for (const url of urls) {
      for (const key of [...keys, ...keys]) await this.#append(url, key);
      await this.#readAt(urls, `after appends at ${url}`);
      await this.#erase(url, this.#model.length - 1);
      await this.#readAt(urls, `after an erasure at ${url}`);
      for (const busy of busyContexts) await this.#readBusy(url, busy);
    }
    return this.#found.splice(0);
  }

  async #append(url: string, key: string): Promise<void> {
    const sequence = String(this.#model.length + 1);
    const payload = btoa(`entry ${sequence}`);
    await retried(url, methods.append, { contextId, key, payload, idempotencyKey: sequence });
    this.#model.push({ sequence, key, payload });
  }

  /** A repeated erasure of one range adds no second record. */
  async #erase(url: string, sequence: number): Promise<void> {
    const request = { contextId, fromSequence: String(sequence), toSequence: String(sequence) };
    const isConfirmed = async (): Promise<boolean> =>
      (await mustCall({ url, method: methods.erase, request, timeoutMs: patienceMs }))["pending"] ===
      undefined;
    await until(`every node confirms an erasure at ${url}`, isConfirmed, patienceMs, 200);
    this.#model[sequence - 1] = { sequence: String(sequence), erased: {} };
    this.#model.push({ sequence: String(this.#model.length + 1), key: recordKey });
    this.#erasures += 1;
  }

  async #readAt(urls: readonly string[], when: string): Promise<void> {
    if (this.#model.length === 0) return;
    const ranges = [{ key: "", limit: 20 }, ...keys.map((key) => ({ key, limit: 8 }))];
    // A node that answers from its own copy must first have all entries.
    const places = [{ read: "READ_HOME" }, { read: "READ_ANY", minSequence: String(this.#model.length) }];
    const reads = ranges.flatMap(({ key, limit }) => {
      const ofKey = this.#model.filter((entry) => key === "" || entry.key === key);
      const expected = textOf(ofKey.slice(-limit).toReversed());
      return places.flatMap((place) =>
        urls.map(async (url) => {
          const request = { contextId, key, limit, ...place };
          for (const answer of (await this.#newest(url, request)).map(textOf))
            if (answer !== expected)
              this.#found.push(
                `${when}, ${url} answers ${JSON.stringify(request)} with ${answer}, not ${expected}`,
              );
        }),
      );
    });
    await Promise.all(reads);
  }

  /** The newest entries must be those that a read from the other end returns, and no older than those of the read before. */
  async #readBusy(url: string, busy: string): Promise<void> {
    let newestSeen = 0;
    for (const entries of await this.#newest(url, { contextId: busy, limit: 20 })) {
      const newest = Number(entries[0]?.sequence ?? 0);
      if (newest < newestSeen)
        this.#found.push(`${url} goes back from entry ${newestSeen} of ${busy} to ${newest}`);
      newestSeen = newest;
      if (newest === 0) continue;
      const limit = Math.min(20, newest);
      const forward = await read(url, { contextId: busy, afterSequence: String(newest - limit), limit });
      if (!Bun.deepEquals(entries, forward.toReversed()))
        this.#found.push(
          `at ${url}, the newest entries of ${busy} up to ${newest} differ from those of a forward read`,
        );
    }
  }

  async #newest(url: string, request: Json): Promise<readonly (readonly Entry[])[]> {
    const answers: (readonly Entry[])[] = [];
    while (answers.length < repeats) answers.push(await read(url, { ...request, newestFirst: true }));
    this.#reads += repeats;
    return answers;
  }
}

async function read(url: string, request: Json): Promise<readonly Entry[]> {
  return ((await retried(url, methods.get, request))["entries"] ?? []) as readonly Entry[];
}

function retried(url: string, method: string, request: Json): Promise<Json> {
  return until(`${url} answers ${method}`, () => mustCall({ url, method, request }), patienceMs, 100);
}

/** Leaves out the payloads of erasure records, which the model does not have. */
function textOf(entries: readonly Entry[]): string {
  const texts = entries.map(({ sequence, key = "", payload = "", erased }) =>
    [sequence, key, key === recordKey ? "" : atob(payload), erased === undefined ? "" : "erased"].join(":"),
  );
  return `[${texts.join(", ")}]`;
}

/**
 * The values of a checkpoint's channels. Small ones are in its entry. Others have entries of their own, whose keys it names, and
 * which later checkpoints name again for as long as the value begins with them.
 *
 * @module
 */

import type { NewValue } from "../../client/index.ts";
import { decodeUtf8, encodeUtf8, textIfUtf8 } from "../../core/utf8.ts";
import { entryOf, keyOf, type Namespace, randomName, type Thread, typeOf } from "./layout.ts";
import { growthOf, joinPieces } from "./pieces.ts";
import { Recent } from "./recent.ts";
import type { Serialized, SerializedSnapshot } from "./serialize.ts";

const cachedCharactersMax = 32 * 1024 * 1024;
const digestsMax = 50_000;

/** Where a value is that is too large for the entry of its checkpoint. */
export interface ValuePlan {
  readonly keys: readonly string[];
  /** To be appended before the checkpoint. */
  readonly entry?: NewValue;
}

export class ChannelValues {
  /** By context and key. No key is used twice, so a text is never out of date. */
  readonly #texts = new Recent<string>(cachedCharactersMax, ({ length }) => length);
  /** Of whole values, by context and last key. They show that a value is unchanged when its text is not in memory. */
  readonly #digests = new Recent<string>(digestsMax);

  /** `earlier` are the keys that the channel has in the parent checkpoint, and `hasSameVersion` compares with that checkpoint. */
  async plan(
    namespace: Namespace,
    { channel, value, serialized }: SerializedSnapshot,
    earlier: readonly string[],
    hasSameVersion: boolean,
  ): Promise<ValuePlan> {
    const digest = await digestOf(serialized);
    if (earlier.length > 0) {
      // The version does not show a change in place.
      if (digest === this.#digests.get(digestKey(namespace, earlier))) return { keys: earlier };
      if (hasSameVersion && (await isRandomized(namespace, value))) return { keys: earlier };
    }
    const plan = await this.#planChanged(namespace, channel, serialized, earlier);
    this.#digests.set(digestKey(namespace, plan.keys), digest);
    return plan;
  }

  async #planChanged(
    namespace: Namespace,
    channel: string,
    [type, bytes]: Serialized,
    earlier: readonly string[],
  ): Promise<ValuePlan> {
    const key = `${await keyOf("value", namespace, channel)}:${randomName()}`;
    const text = jsonText(type, bytes);
    if (text === undefined) return { keys: [key], entry: entryOf(key, [type, bytes]) };

    const pieces = earlier.map((each) => this.#texts.get(cacheKey(namespace, each)));
    const { kept, added } = growthOf(text, pieces);
    for (const replaced of earlier.slice(kept)) this.#texts.delete(cacheKey(namespace, replaced));
    if (added === undefined) return { keys: earlier.slice(0, kept) };
    const payload = kept === 0 ? bytes : encodeUtf8(added);
    // A slice of the text would keep all of it in memory.
    this.#texts.set(cacheKey(namespace, key), kept === 0 ? text : decodeUtf8(payload));
    return { keys: [...earlier.slice(0, kept), key], entry: entryOf(key, [type, payload]) };
  }

  async read(thread: Thread, keys: readonly string[]): Promise<unknown> {
    const pieces = await Promise.all(keys.map((key) => this.#piece(thread, key)));
    const opaque = pieces.find((piece) => typeof piece !== "string");
    const texts = pieces.filter((piece) => typeof piece === "string");
    const serialized: Serialized = opaque ?? ["json", encodeUtf8(joinPieces(texts))];
    const key = digestKey(thread, keys);
    if (this.#digests.get(key) === undefined) this.#digests.set(key, await digestOf(serialized));
    return await thread.serde.loadsTyped(...serialized);
  }

  forget({ contextId }: Thread): void {
    for (const remembered of [this.#texts, this.#digests]) remembered.deleteAll(`${contextId} `);
  }

  async #piece(thread: Thread, key: string): Promise<string | Serialized> {
    const { ledger, contextId } = thread;
    const cached = this.#texts.get(cacheKey(thread, key));
    if (cached !== undefined) return cached;
    const [entry] = await ledger.last(contextId, { key, limit: 1 });
    if (entry === undefined)
      throw new Error(
        `the checkpoint needs the entry ${key} of ${contextId}, which is erased: call deleteThread to begin the thread again`,
      );
    const bytes = await ledger.read(contextId, entry).bytes();
    const text = jsonText(typeOf(entry), bytes);
    if (text === undefined) return [typeOf(entry), Uint8Array.from(bytes)];
    this.#texts.set(cacheKey(thread, key), text);
    return text;
  }
}

function cacheKey({ contextId }: Thread, key: string): string {
  return `${contextId} ${key}`;
}

/** A piece always follows the same pieces, so the last key identifies a value. */
function digestKey(thread: Thread, keys: readonly string[]): string {
  return cacheKey(thread, keys.at(-1) ?? "");
}

async function digestOf([type, bytes]: Serialized): Promise<string> {
  const digest = await crypto.subtle.digest("SHA-256", bytes as Uint8Array<ArrayBuffer>);
  return type + String.fromCharCode(...new Uint8Array(digest));
}

/** A serializer that encrypts may give other bytes for the same value each time. Then only versions can be compared. */
async function isRandomized({ serde }: Thread, value: unknown): Promise<boolean> {
  const twice = await Promise.all([serde.dumpsTyped(value), serde.dumpsTyped(value)]);
  const [first, second] = await Promise.all(twice.map(digestOf));
  return first !== second;
}

/** A serializer that encrypts may call its output JSON too. */
function jsonText(type: string, bytes: Uint8Array): string | undefined {
  return type === "json" ? textIfUtf8(bytes) : undefined;
}

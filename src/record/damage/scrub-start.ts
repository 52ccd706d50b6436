import { compareCodePoints } from "../../core/entry.ts";
import type { Random } from "../../core/ports.ts";
import type { Store } from "../ledger/store-port.ts";

/** So many contexts are listed to choose among them; of more, a longer prefix is chosen first. */
const choicesMax = 64;
const lastCharacter = "\u{10FFFF}";

/**
 * Returns the id after which a first scrub begins, at random; undefined to begin with the log of logs. The choice goes down the ids
 * one character at a time, so its cost depends on their length and not on their number. Throws StoreError.
 */
export async function randomStart(store: Pick<Store, "list">, random: Random): Promise<string | undefined> {
  for (let prefix = ""; ;) {
    const page = await store.list({ prefix, startAfter: "", limit: choicesMax });
    const longer = page.length < choicesMax ? [] : await longerPrefixes(store, prefix);
    if (longer.length > 0) prefix = pick(longer, random) ?? prefix;
    else {
      const ids = page.slice(0, -1).map(({ contextId }) => contextId);
      return pick(prefix === "" ? [undefined, prefix, ...ids] : [prefix, ...ids], random);
    }
  }
}

/** Returns the first prefixes of ids that have one character more than `prefix`. */
async function longerPrefixes(store: Pick<Store, "list">, prefix: string): Promise<string[]> {
  const prefixes: string[] = [];
  for (let startAfter = prefix; prefixes.length < 2 * choicesMax;) {
    const [next] = await store.list({ prefix, startAfter, limit: 1 });
    const character = next?.contextId.codePointAt(prefix.length);
    if (next === undefined || character === undefined) break;
    const longer = prefix + String.fromCodePoint(character);
    prefixes.push(longer);
    if (longer === prefix + lastCharacter) break;
    startAfter = longer + lastCharacter;
    if (compareCodePoints(next.contextId, startAfter) > 0) startAfter = next.contextId;
  }
  return prefixes;
}

function pick<T>(choices: readonly T[], random: Random): T | undefined {
  const bytes = new Uint8Array(4);
  random.fill(bytes);
  return choices[new DataView(bytes.buffer).getUint32(0) % choices.length];
}

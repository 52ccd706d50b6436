import type { Item } from "@langchain/langgraph-checkpoint";
import { LetterEmbeddings } from "../langgraph/store-embeddings.ts";
import { awkwardName, importFrom, longName, type Scenario, type Setup } from "./scenario.ts";

/** LangGraph refuses a colon in a label. */
const label = awkwardName.replace(":", "");

async function storesOf({ checkout, client }: Setup) {
  const { LedgerStore } = await importFrom(checkout, "adapters/langgraph");
  const index = { dims: 8, embeddings: new LetterEmbeddings(), fields: ["text"] };
  return {
    byWords: new LedgerStore({ client }),
    byMeaning: new LedgerStore({ client, index }),
    keeping: new LedgerStore({ client, erase: false }),
  };
}

function summaryOf({ namespace, key, value, createdAt, updatedAt }: Item): object {
  return { namespace, key, value, created: createdAt.toISOString(), updated: updatedAt.toISOString() };
}

export const storeItems: Scenario = {
  since: "0.3.0",
  async write(setup) {
    const { byWords, byMeaning, keeping } = await storesOf(setup);
    const [words, meaning] = [
      [setup.writer, label],
      [setup.writer, "meaning"],
    ];
    await byWords.put(words, "fern", { text: "needs sun", room: "hall" });
    for (const key of ["", longName, "\ud800", "hidden"])
      await byWords.put(words, key, { text: "needs water", room: longName.repeat(2) });
    await byWords.put(words, "unindexed", { text: "needs shade", room: "hall" }, false);
    await byWords.put(words, "fern", { text: "needs shade", room: "hall" });
    await byWords.delete(words, "\ud800");
    await byWords.put(words, "\ud800", { text: "is back" });
    await keeping.delete(words, "hidden");
    // With 13 fields, two share a slot of the metadata.
    const fields = Object.fromEntries(Array.from("abcdefghijklm", (name) => [name, name]));
    for (const text of ["aaab", "hhhg"]) await byMeaning.put(meaning, text, { text, ...fields });
  },
  async read(setup) {
    const { byWords, byMeaning } = await storesOf(setup);
    const [words, meaning] = [
      [setup.writer, label],
      [setup.writer, "meaning"],
    ];
    const keysOf = (items: Item[]): string[] => items.map(({ key }) => key);
    const keys = ["fern", "", longName, "\ud800", "hidden", "unindexed"];
    const items = await Promise.all(keys.map((key) => byWords.get(words, key)));
    const filter = Object.fromEntries(Array.from("abcdefgh", (name) => [name, name]));
    const shady = await byWords.search(words, { query: "shade", filter: { room: "hall" } });
    return {
      items: items.map((item) => item && summaryOf(item)),
      namespaces: (await byWords.listNamespaces({ prefix: [setup.writer] }))
        .map((labels) => labels.join())
        .toSorted(),
      byWords: keysOf(shady.filter(({ score }) => score)),
      byFilter: keysOf(
        await byWords.search(words, { query: "water", filter: { room: longName.repeat(2) } }),
      ).toSorted(),
      byMeaning: keysOf(await byMeaning.search(meaning, { query: "ab", filter })),
    };
  },
  async resume(setup) {
    const { byWords, byMeaning } = await storesOf(setup);
    await byWords.put([setup.writer, label], "fern", { text: "needs rain", room: "hall" });
    await byWords.delete([setup.writer, label], longName);
    await byMeaning.put([setup.writer, "meaning"], "hhhg", { text: "cccd" });
  },
};

const centuryMinutes = 100 * 365 * 24 * 60;

export const expiringItems: Scenario = {
  since: "0.4.0",
  async write(setup) {
    const { byWords } = await storesOf(setup);
    await byWords.put(["expiring"], "brief", { text: "is wet" }, undefined, { ttl: 0.0001 });
    await byWords.put(["expiring"], "lasting", { text: "is green" }, undefined, { ttl: centuryMinutes });
    await Bun.sleep(20);
  },
  async read(setup) {
    const { byWords } = await storesOf(setup);
    return (await byWords.search(["expiring"])).map(summaryOf);
  },
  async resume(setup) {
    const { byWords } = await storesOf(setup);
    await byWords.put(["expiring"], "brief", { text: "is dry" }, undefined, { ttl: centuryMinutes });
  },
};

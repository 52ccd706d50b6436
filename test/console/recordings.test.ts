import { afterAll, expect, test } from "bun:test";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import type { NewValue } from "../../src/client/split-value.ts";
import { reservedMetadataPrefix } from "../../src/core/entry.ts";
import { casesOfTier } from "../support/release-tier.ts";
import { startServerProcess } from "../support/server-process.ts";
import { lacksChromium, unfold, until, useChromium } from "./browser.ts";
import { allRecordings, type Recording } from "./recording.ts";

const open = useChromium();
const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const client = createLedgerClient({ url: server.url });

/** Every entry gets its recorded sequence. An erased one is appended empty, and erased where its record is. */
async function store({ name, entries }: Recording): Promise<void> {
  const batch: NewValue[] = [];
  for (const { key, payload, metadata } of entries) {
    if (!key.startsWith(reservedMetadataPrefix)) {
      const own = Object.entries(metadata).filter(([each]) => !each.startsWith(reservedMetadataPrefix));
      batch.push({ key: key || "erased", payload, metadata: Object.fromEntries(own) });
      continue;
    }
    if (batch.length > 0) await client.putBatch(name, batch.splice(0));
    const { from, to } = JSON.parse(new TextDecoder().decode(payload)) as Record<"from" | "to", number>;
    await client.erase(name, { from: BigInt(from), to: BigInt(to) }, { reason: "thread pruned" });
  }
  await client.putBatch(name, batch);
}

test.skipIf(lacksChromium)(
  "the page of each recording has the texts, calls and failures that the framework reports",
  async () => {
    const recordings = casesOfTier(allRecordings(), ({ name }) =>
      ["claude", "langgraph", "plain-imported"].includes(name),
    );
    await Promise.all(recordings.map(store));
    await using tab = await open(`${server.url}/console/`);
    const { page } = tab;
    // The subgraph `library` keeps its messages to itself.
    const isPrivate = /^(?:Look up ferns|Ferns like shade)$/;
    for (const { name, reported } of recordings) {
      // Without a reload, which would take most of the test's time.
      await page.evaluate(
        `history.pushState(null, "", "/console/c/${name}"); dispatchEvent(new PopStateEvent("popstate"))`,
      );
      await page.locator(".chat-links").getByText(name, { exact: true }).waitFor();
      await page.locator(".messages").waitFor();
      for (const fold of await page.locator(".aside > details > summary").all()) await unfold(fold);
      const current = page.locator(".message:not(.dropped)");
      const texts = reported.flatMap((line) => /^(?:user|assistant|system): (.*)/s.exec(line)?.[1] ?? []);
      const countOf = (start: string): number => reported.filter((line) => line.startsWith(start)).length;
      await until(
        `${name} is shown`,
        async () => (await current.locator(".prose").allInnerTexts()).at(-1) === texts.at(-1),
      );
      const compared = (all: string[]): string[] =>
        all.filter((text) => name !== "langgraph" || !isPrivate.test(text));
      expect({
        name,
        texts: compared(await current.locator(".prose").allInnerTexts()),
        calls: await current.locator(".tool-line").count(),
        failures: await current.locator(".has-failed").count(),
        unanswered: await page.getByText("no result here").count(),
        bookkeeping: await page.locator(".no-message .other").count(),
      }).toEqual({
        name,
        texts: compared(texts),
        calls: countOf("call "),
        failures: countOf("error "),
        unanswered: 0,
        bookkeeping: name === "plain-imported" ? 1 : 0,
      });
    }
  },
);

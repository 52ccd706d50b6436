import { afterAll, describe, expect, test } from "bun:test";
import type { Page } from "playwright-core";
import { createLedgerClient } from "../../src/client/ledger-client.ts";
import { clientMetadata } from "../../src/core/entry.ts";
import { storedChat } from "../adapters/ai-sdk/chats/stored-chat.ts";
import { integrationsOf, sendSpans, startTracing } from "../adapters/ai-sdk/chats/tracing.ts";
import { twelveChats } from "../adapters/ai-sdk/chats/twelve-chats.ts";
import { loadRecording } from "../recordings/recordings.ts";
import { withRepeats } from "../support/release-tier.ts";
import { startServerProcess } from "../support/server-process.ts";
import { expectAccessible, lacksChromium, until, useChromium } from "./browser.ts";
import { replay } from "./replay.ts";

const open = useChromium();
const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const client = createLedgerClient({ url });
const store = { url, userId: "ada" };

const pageOf = (contextId: string): string => `${url}/console/c/${encodeURIComponent(contextId)}`;

/** Waits for the roles of the messages, and the text of each call that has an approval, without times and links. */
async function shows(page: Page, roles: string, ...blocks: string[]): Promise<void> {
  const plain = (text: string): string =>
    text
      .replaceAll(/\d{4}-[\d-]+ [\d:]+|· (?:under )?[\d.]+ m?s|Trace/g, "")
      .replaceAll(/\s+/g, " ")
      .trim();
  await until("the approvals are shown", async () => {
    expect((await page.locator(".tool-line:has(.approval)").allInnerTexts()).map(plain)).toEqual(blocks);
    expect((await page.locator(".message > .message-head > b").allTextContents()).join(" ")).toBe(roles);
    return true;
  });
}

const invoice = "Arguments invoice: 7";
const waiting = `pay(7) waiting Approval requested ${invoice}`;
const approved = `pay(7) approved Approval requested Approved ${invoice} Result paid in full`;
const rejected = `pay(7) rejected Approval requested Rejected reason Too expensive. ${invoice}`;

describe.skipIf(lacksChromium)("a call that needs an approval is one block (needs Chromium)", () => {
  test.each(withRepeats(["with"], ["without"]))(
    "while it waits, and after either decision, %s traces",
    async (traces) => {
      using tracing = startTracing();
      const integrations = traces === "with" ? integrationsOf.current() : [];
      for (const [isApproved, block] of [
        [true, approved],
        [false, rejected],
      ] as const) {
        const chat = storedChat(store, { integrations });
        const asking = await twelveChats.wait.play(chat);
        await sendSpans(url, await tracing.take());
        await using tab = await open(pageOf(await chat.store.contextOf(chat.id)));
        await shows(tab.page, "user assistant", waiting);

        chat.assistant.willReply(["Done."]);
        await asking.decide(isApproved, isApproved ? undefined : "Too expensive.");
        await sendSpans(url, await tracing.take());
        await chat.store.vote(chat.id, asking.lastMessage?.id ?? "", "down");
        await shows(tab.page, "user assistant assistant", block);

        // The answer shares its entry with the result, which has moved.
        await tab.page.reload();
        await tab.page.locator(".message", { hasText: "Done." }).getByText("from the user").waitFor();
        if (traces === "with" && !isApproved) await expectAccessible(tab.page, "approval");
      }
    },
  );

  test("each of two calls has its own decision", async () => {
    const chat = storedChat(store);
    const asking = await chat.open();
    chat.assistant.willReply(
      [7, 8].map((number) => ({ tool: "pay", input: { invoice: number } })),
      ["Done."],
    );
    await asking.sendMessage({ text: "Pay both." });
    const [second] = (asking.lastMessage?.parts ?? [])
      .flatMap((part) => ("approval" in part && part.approval) || [])
      .toReversed();
    await asking.addToolApprovalResponse({ id: second?.id ?? "", approved: false, reason: "Too expensive." });
    await asking.decide(true);
    await using tab = await open(pageOf(await chat.store.contextOf(chat.id)));
    await shows(tab.page, "user assistant assistant", approved, rejected.replaceAll("7", "8"));
  });

  test("with LangChain's middleware, whose JSON is left out", async () => {
    const { head, contexts } = loadRecording({ scenario: "graphs", name: "langchain-python" });
    for (const [contextId, entries] of contexts)
      await client.appendBatch(
        contextId,
        entries.map(({ key, payload, metadata }) => ({
          key,
          payload,
          metadata: Object.fromEntries(clientMetadata(Object.entries(metadata))),
        })),
      );
    await using tab = await open(pageOf(head.context));
    const block = tab.page.locator(".tool-line", {
      hasText: /rejected.*Approval requested.*Rejected.*It is in bloom/,
    });
    expect(await block.innerText()).not.toContain("The run");
  });

  test.each(withRepeats(["adk"], ["pydantic-ai"]))("in the store of %s", async (name) => {
    const wanted = { scenario: "nursery", name, prefix: "", hoursAgo: 1 };
    await using tab = await open(pageOf(await replay(client, wanted)));
    const blocks = tab.page.locator(".tool-line:has(.approval)");
    await blocks.filter({ hasText: /approved.*Approval requested.*Approved.*cut the fern/ }).waitFor();
    await blocks.filter({ hasText: /rejected.*Approval requested.*Rejected.*Result/ }).waitFor();
    expect(await tab.page.getByText(/waits for approval of|result below/).count()).toBe(0);
  });
});

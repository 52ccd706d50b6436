/** A person's copy says who spoke, has nothing for the operator, and tells a backend when to look at it. */

import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import { attributes } from "../../adapters/otel/requests.ts";
import { startInProcessServer } from "../../support/in-process-server.ts";
import { patienceMs } from "../../support/until.ts";
import { type Files, unzipped } from "../copying.ts";
import { attributesOf, nextMillisecond, Shop, spanOf } from "../late-turns.ts";

setDefaultTimeout(4 * patienceMs);
const server = await startInProcessServer(new URL("../../../src/server/store-writer.ts", import.meta.url));
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;

async function download(user: string, prefix: string): Promise<{ files: Files; counts: unknown[] }> {
  const answer = await fetch(`${url}/v1/export?user=${user}&prefix=${prefix}`);
  const counts = ["ledger-group-chats", "ledger-doubtful-contexts"].map((name) => answer.headers.get(name));
  return { files: await unzipped(await answer.bytes()), counts };
}

/** Each user has one turn, whose call repeats the turns before it. */
async function talk(users: readonly string[], { isStored = false } = {}): Promise<Shop> {
  const shop = new Shop(url);
  const history: [string, string][] = [];
  for (const [at, user] of users.entries()) {
    const word = `the booking with the number ${at}${at}${at}`;
    history.push(["user", `Please tell me about ${word}.`]);
    const input = history.flatMap(([role, content], index) => [
      [`llm.input_messages.${index}.message.role`, role],
      [`llm.input_messages.${index}.message.content`, content],
    ]);
    const call = {
      ...(Object.fromEntries(input) as Record<string, string>),
      ...attributesOf({ chat: "room", user }),
      "openinference.span.kind": "LLM",
      "llm.output_messages.0.message.role": "assistant",
      "llm.output_messages.0.message.content": `Here is all about ${word}.`,
      "llm.token_count.prompt": "100",
      "llm.token_count.completion": "10",
    };
    history.push(["assistant", `Here is all about ${word}.`]);
    await nextMillisecond();
    await shop.export(spanOf("", {}, undefined, attributes(call)));
    if (isStored) await shop.store("room", word, user);
  }
  return shop;
}

const speakersIn = (files: Files): string[] =>
  files.text("conversations/").match(/^(?:user|assistant)(?: \(.*?\))?/gm) ?? [];
const own = ["user", "assistant"];
const other = ["user (another person)", "assistant (to another person)"];
const unknown = ["user (perhaps another person)", "assistant (perhaps to another person)"];

test.each([
  [["heron", "ibis", "stork"], false, [unknown, own, other]],
  [["heron", "ibis"], false, [unknown, own]],
  [["ibis", "stork"], false, [own, other]],
  [["heron", "ibis", "stork"], true, [other, own, other]],
])("the turns of %j are told apart (stored: %p)", async (users, isStored, expected) => {
  const { name } = await talk(users, { isStored });
  const { files, counts } = await download("ibis", isStored ? `${name}/` : `otel/${name}/`);
  expect(speakersIn(files)).toEqual(expected.flat());
  const { messages } = files.json("conversations/0001-room-group-chat.json") as {
    messages: { turn: string }[];
  };
  expect(messages.map(({ turn }) => turn)).toEqual(
    expected.flatMap((turn) => turn.map(() => (turn === own ? "own" : turn === other ? "other" : "unknown"))),
  );
  expect(counts[0]).toBe("1");
  expect(files.text()).not.toMatch(/heron|stork/);
});

test("an ordinary copy has no marks, addresses or tokens in its text, and lists only what it has", async () => {
  const { name } = await talk(["ibis", "ibis"], { isStored: true });
  const { files, counts } = await download("ibis", `${name}/`);
  expect([speakersIn(files), counts]).toEqual([
    [...own, ...own],
    ["0", "0"],
  ]);
  expect(files.text("room.txt")).not.toMatch(/@\d|otel\/|tokens/);
  expect(files.text("room.json")).not.toContain('"turn"');
  expect(files.text("README").match(/^ {2}\w\S+/gm)).toEqual(["  conversations/", "  index.json"]);
});

test("the advice to the operator is in no file", async () => {
  const shop = new Shop(url);
  const chat = "[Scrubbed due to 'session']";
  await shop.export(spanOf("my parcel", { chat, user: "ibis" }));
  await nextMillisecond();
  await shop.export(spanOf("my parcel", { chat, user: "stork" }));
  const { problem } = await shop.client.conversation(`otel/${shop.name}/${chat}`);
  expect(problem).toContain("ScrubbingOptions");
  const { files } = await download("ibis", `otel/${shop.name}/`);
  expect(files.text()).not.toMatch(/ScrubbingOptions|unrelated|incomplete/);
});

test("a value that the sender has cut is told of without a remedy", async () => {
  const shop = new Shop(url);
  await shop.export(
    spanOf("my parcel", { chat: "cut", user: "ibis" }, undefined, { droppedAttributesCount: 3 }),
  );
  const { problem } = await shop.client.conversation(`otel/${shop.name}/cut`);
  const { files } = await download("ibis", `otel/${shop.name}/`);
  expect(problem).toContain(": ");
  expect(files.json("conversations/0001-cut.json")).toMatchObject({ problem: problem.split(": ")[0] });
  expect(files.text("cut.txt")).toContain("incomplete: parts of it are cut off or cannot be read\n");
});

test("the headers count doubtful contexts, and OpenAPI has them", async () => {
  const shop = new Shop(url);
  await shop.store("1", "my parcel", "ibis");
  await shop.client.append(`${shop.name}/orders/ibis`, "order", "maybe anothers");
  expect((await download("ibis", `${shop.name}/`)).counts).toEqual(["0", "1"]);
  expect(await (await fetch(`${url}/v1/openapi.json`)).json()).toHaveProperty(
    ["paths", "/v1/export", "get", "responses", "200", "headers", "Ledger-Group-Chats", "required"],
    true,
  );
});

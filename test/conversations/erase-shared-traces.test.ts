import { afterAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { createLedgerClient, IncompleteErasureError } from "../../src/client/index.ts";
import { send } from "../console/recorded-traces.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { withRepeats } from "../support/release-tier.ts";
import { patienceMs } from "../support/until.ts";
import { cli, entriesWith, traceContext, turnOf } from "./erasing.ts";

setDefaultTimeout(4 * patienceMs);

const server = await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url));
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const client = createLedgerClient({ url });

/** One letter for each conversation of a trace: `U` is the user's and `O` another's. A small letter has lost its pointer. */
const letters = ["U", "u", "O", "o"];
const pairs = letters.flatMap((first) => letters.map((second) => first + second));
const triples = pairs.flatMap((pair) => letters.map((third) => pair + third));
const usualLayouts = ["Uu", "UOu", "OuU", "uou"];
const layouts = withRepeats(
  usualLayouts,
  [...pairs, ...triples].filter((layout) => /u/i.test(layout) && !usualLayouts.includes(layout)),
);

const scopes = { prefix: { prefix: "otel/shop/" }, all: { allApplications: true } } as const;

/** Erases the conversations that the gaps name, and repeats the erasure once. */
async function eraseAsAdvised(user: string, scope: keyof typeof scopes): Promise<void> {
  try {
    await client.eraseUser(user, scopes[scope]);
  } catch (error) {
    if (!(error instanceof IncompleteErasureError)) throw error;
    for (const id of new Set(error.report.gaps.join(" ").match(/otel\/shop\/[\w-]+/g)))
      await client.eraseConversation(id);
    await client.eraseUser(user, scopes[scope]);
  }
}

describe.each(["prefix", "all"] as const)("with the scope %s", (scope) => {
  test.each(layouts)("the shared trace %s loses the user's conversations, and no other", async (layout) => {
    const name = `${scope}${layouts.indexOf(layout)}x`;
    const [ownWord, otherWord] = [`${name}own`, `${name}other`];
    for (const [index, letter] of layout.split("").entries()) {
      const [user, word] = /u/i.test(letter) ? [name, ownWord] : [`beside-${name}`, otherWord];
      const conversation = `${name}-${index}`;
      await send(url, turnOf({ trace: name, conversation, word, user }));
      if (/[uo]/.test(letter)) await client.erase(`otel/shop/${conversation}`, "all");
    }
    const ofOthers = await entriesWith(client, otherWord);
    await eraseAsAdvised(name, scope);
    expect([await entriesWith(client, ownWord), await entriesWith(client, otherWord)]).toEqual([0, ofOthers]);
  });

  test.each(["o", "oo", "ou", "uo"])(
    "the user's root above the conversations %s takes no turn of another user",
    async (layout) => {
      const name = `${scope}root${layout}x`;
      const [ownWord, otherWord, rootId] = [`${name}own`, `${name}other`, "00000000000000aa"];
      for (const [index, letter] of layout.split("").entries()) {
        const [user, word] = letter === "u" ? [undefined, ownWord] : [`beside-${name}`, otherWord];
        const conversation = `${name}-${index}`;
        const records = turnOf({ trace: name, conversation, word, user });
        const turn = records.find((record) => record["name"] === "turn");
        const root = { ...turn, name: "batch", spanId: rootId, attributes: { "user.id": name } };
        await send(url, [
          ...(index === 0 ? [root] : []),
          ...records.map((record) => (record === turn ? { ...turn, parentSpanId: rootId } : record)),
        ]);
        await send(url, turnOf({ trace: `${conversation} again`, conversation, word }));
        await client.erase(`otel/shop/${conversation}`, "all");
      }
      const ofOthers = await entriesWith(client, otherWord);
      const { stays, notices } = await client.eraseUser(name, { ...scopes[scope], dryRun: true });
      expect(notices.join()).not.toContain("above a conversation");
      expect(stays.map(({ why }) => why)).not.toContain("has the same id");
      await eraseAsAdvised(name, scope);
      expect([await entriesWith(client, ownWord), await entriesWith(client, otherWord)]).toEqual([
        0,
        ofOthers,
      ]);
      const entries = await Array.fromAsync(client.get(traceContext(name)));
      expect(entries.filter((entry) => entry.text().includes(`"user.id":"${name}"`))).toEqual([]);
    },
  );

  test("a conversation without a user stays beside the user's span in a shared trace", async () => {
    const name = `${scope}besidex`;
    const [turn] = turnOf({ trace: name, conversation: "", word: "", user: name }).filter(
      (record) => record["name"] === "turn",
    );
    for (const user of [undefined, `beside-${name}`]) {
      const conversation = `${name}-${user}`;
      await send(url, turnOf({ trace: name, conversation, word: `${name}other`, user }));
      await client.erase(`otel/shop/${conversation}`, "all");
    }
    await send(url, [{ ...turn, name: `${name}own` }]);
    const ofOthers = await entriesWith(client, `${name}other`);
    await eraseAsAdvised(name, scope);
    expect([await entriesWith(client, `${name}own`), await entriesWith(client, `${name}other`)]).toEqual([
      0,
      ofOthers,
    ]);
  });

  test("an unlisted conversation with a newer pointer is named, although its trace is planned in part", async () => {
    const name = `${scope}newerx`;
    for (const user of [`beside-${name}`, name])
      await send(url, turnOf({ trace: name, conversation: `of-${user}`, word: "planned", user }));
    const unlisted = { conversation: `unlisted-${scope}`, word: "unlisted" };
    const records = turnOf({ trace: name, ...unlisted });
    const turn = records.find((record) => record["name"] === "turn");
    const child = { name: "child", spanId: "00000000000000bb", parentSpanId: turn?.["spanId"] ?? "" };
    await send(url, [...records, { ...turn, ...child, attributes: { "user.id": name } }]);
    await client.erase(`otel/shop/${unlisted.conversation}`, "all");
    await send(url, turnOf({ trace: `${name} again`, ...unlisted }));
    const { stays } = await client.eraseUser(name, scopes[scope]);
    expect(stays.map(({ context }) => context)).toEqual([`otel/shop/${unlisted.conversation}`]);
  });
});

test("another user's conversation is not named as one that stays", async () => {
  await send(
    url,
    turnOf({ trace: "named", conversation: "named-other", word: "named", user: "named-other" }),
  );
  const own = { trace: "named", conversation: "named-own", word: "named", user: "named" };
  await send(url, turnOf(own));
  await client.erase("otel/shop/named-own", "all");
  await send(url, turnOf({ ...own, trace: "named again", user: undefined }));
  const { stays } = await client.eraseUser("named", { ...scopes.prefix, dryRun: true });
  expect(stays.map(({ context }) => context)).toEqual(["otel/shop/named-own"]);
});

test("a plan for whole traces names the other users in them", async () => {
  for (const user of ["whole", "whole-other"])
    await send(url, turnOf({ trace: "whole", conversation: user, word: "whole", user }));
  expect((await cli(url, ["erase", "--user", "whole", "--dry-run"])).out).not.toContain("also erased");
  const { out } = await cli(url, [
    "erase",
    "--conversation",
    "otel/shop/whole",
    "--whole-traces",
    "--dry-run",
  ]);
  expect(out).toStartWith("conversation otel/shop/whole\n");
  expect(out).toContain("also erased: the records of the user whole-other in these traces\n");
});

test("a conversation without a user stays beside the user's own in a trace without pointers", async () => {
  for (const [conversation, user] of [
    ["mixedown", "mixed"],
    ["mixednobody", undefined],
  ] as const) {
    await send(url, turnOf({ trace: "mixed", conversation, word: `${conversation}word`, user }));
    await client.erase(`otel/shop/${conversation}`, "all");
  }
  const ofNobody = await entriesWith(client, "mixednobodyword");
  await client.eraseUser("mixed", scopes.prefix);
  expect([await entriesWith(client, "mixedownword"), await entriesWith(client, "mixednobodyword")]).toEqual([
    0,
    ofNobody,
  ]);
});

test("a prefix chooses among the user's conversations in a trace without pointers", async () => {
  for (const service of ["bank", "shop"]) {
    const conversation = `chosen${service}`;
    await send(
      url,
      turnOf({ trace: "chosen", conversation, word: `${conversation}word`, user: "chosen", service }),
    );
    await client.erase(`otel/${service}/${conversation}`, "all");
  }
  const ofBank = await entriesWith(client, "chosenbankword");
  await client.eraseUser("chosen", scopes.prefix);
  expect([await entriesWith(client, "chosenshopword"), await entriesWith(client, "chosenbankword")]).toEqual([
    0,
    ofBank,
  ]);
});

test("an erasure of many traces ends with their number", async () => {
  for (let turn = 0; turn < 11; turn++)
    await send(url, turnOf({ trace: `many ${turn}`, conversation: "many", word: "many" }));
  const { err } = await cli(url, ["erase", "--conversation", "otel/shop/many"]);
  expect(err).toContain("in all: entries of 12 contexts\n");
});

test("a plan names the user of a root that goes with its only conversation", async () => {
  const records = turnOf({ trace: "below", conversation: "below", word: "below", user: "below" });
  const turn = records.find((record) => record["name"] === "turn");
  const root = { ...turn, name: "batch", spanId: "00000000000000aa", attributes: { "user.id": "above" } };
  await send(url, [
    root,
    ...records.map((record) => (record === turn ? { ...turn, parentSpanId: root.spanId } : record)),
  ]);
  const { out } = await cli(url, ["erase", "--user", "below", "--dry-run"]);
  expect(out).toContain("also erased: the records of the user above in these traces\n");
});

test("a plan does not say that the user's other conversation in a trace stays", async () => {
  for (const [conversation, user] of [
    ["two-1", "two"],
    ["two-2", "two"],
    ["two-3", "two-other"],
  ] as const)
    await send(url, turnOf({ trace: "two", conversation, word: "two", user }));
  const { out } = await cli(url, ["erase", "--user", "two", "--dry-run"]);
  expect(out.match(/(?<=the records of ).*(?= stay)/g)).toEqual(["otel/shop/two-3", "otel/shop/two-3"]);
});

/** The halves of a chat stay linked when one of them is erased. */

import { afterAll, describe, expect, setDefaultTimeout, spyOn, test } from "bun:test";
import * as rows from "../../../src/indexes/catalog/read-row.ts";
import { RelatedRows } from "../../../src/indexes/catalog/related-rows.ts";
import { createLedgerClient, type LedgerClient } from "../../../src/client/index.ts";
import { LinkStore } from "../../../src/answers/erasure/links/link-store.ts";
import { ServerErasurePort } from "../../../src/answers/erasure/server-port.ts";
import { halvesContextId } from "../../../src/core/own-contexts.ts";
import { refused } from "../../../src/core/reasons.ts";
import { firstToken } from "../../access/guarded-server.ts";
import { startInProcessServer } from "../../support/in-process-server.ts";
import { casesOfTier, withRepeats } from "../../support/release-tier.ts";
import { patienceMs } from "../../support/until.ts";
import { erasedBy } from "../erasure-events.ts";

setDefaultTimeout(4 * patienceMs);
const workerUrl = new URL("../../../src/server/store-writer.ts", import.meta.url);
const server = await startInProcessServer(workerUrl, { auth: "always", index: ["none"] });
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const token = await firstToken(server);
const client = createLedgerClient({ url, token });

type Side = "stored" | "traced";
const sides: Side[] = ["stored", "traced"];
const prefixes = { stored: "chats/", traced: "otel/" };
let chats = 0;

/** Its user's id is also the word in its messages. */
class Visit {
  readonly user = `pet${(chats += 1)}x`;
  readonly ids: Record<Side, string>;
  readonly name: string;
  /** Gives the id of each response, which both halves then have. */
  nextResponseId: (() => string) | undefined;
  readonly #userIn: Side | "both" | "neither";
  readonly #tenant: string;
  readonly #traces: string[] = [];
  readonly #spans: object[] = [];

  constructor(userIn: Side | "both" | "neither", name = `visit-${chats}`, tenant = "") {
    this.name = name;
    this.#userIn = userIn;
    this.#tenant = tenant;
    this.ids = { stored: `${tenant}chats/${name}`, traced: `${tenant}otel/vet/${name}` };
  }

  async talk(): Promise<this> {
    await this.store();
    return await this.flush();
  }

  /** The first turn alone does not show that the halves are one chat. */
  async store(): Promise<this> {
    await this.turn(this.user, "Yes?");
    await this.turn(`I have a ${this.user} that limps.`, `Bring the ${this.user} at nine.`);
    return this;
  }

  async turn(question: string, answer: string, startMs = Date.now()): Promise<void> {
    const user = ["stored", "both"].includes(this.#userIn) ? { user_id: this.user } : {};
    await client.append(this.ids.stored, "message", { role: "user", content: question, ...user });
    const id = this.nextResponseId?.();
    const message = { role: "assistant", content: answer };
    const response = id === undefined ? message : { id, object: "chat.completion", choices: [{ message }] };
    await client.append(this.ids.stored, "message", response);
    await Bun.sleep(2);
    const attributes = pairsOf({
      "openinference.span.kind": "LLM",
      "session.id": this.name,
      "llm.input_messages.0.message.role": "user",
      "llm.input_messages.0.message.content": question,
      "llm.output_messages.0.message.role": "assistant",
      "llm.output_messages.0.message.content": answer,
      ...(["traced", "both"].includes(this.#userIn) && { "user.id": this.user }),
      ...(id !== undefined && { "gen_ai.response.id": id }),
    });
    const traceId = crypto.randomUUID().replaceAll("-", "");
    const times = { startTimeUnixNano: `${startMs}000000`, endTimeUnixNano: `${startMs}000001` };
    this.#traces.push(`${this.#tenant}otel/traces/${traceId}`);
    this.#spans.push({ traceId, spanId: traceId.slice(16), name: "answer", attributes, ...times });
  }

  async flush(): Promise<this> {
    const resource = { attributes: pairsOf({ "service.name": "vet" }) };
    const body = JSON.stringify({
      resourceSpans: [{ resource, scopeSpans: [{ spans: this.#spans.splice(0) }] }],
    });
    const headers = {
      authorization: `Bearer ${token}`,
      "content-type": "application/json",
      "ledger-prefix": `${this.#tenant}otel/`,
    };
    expect((await fetch(`${url}/v1/traces`, { method: "POST", headers, body })).status).toBe(200);
    return this;
  }

  async deleteThread(): Promise<void> {
    await client.erase(this.ids.stored, "all", { reason: "delete_thread" });
  }

  /** Returns the number of the messages and spans that have its word. */
  async left(): Promise<number> {
    const found = await Array.fromAsync([this.ids.stored, ...this.#traces], (id) =>
      Array.fromAsync(client.get(id)),
    );
    return found.flat().filter((entry) => entry.text().includes(this.user)).length;
  }

  async notes(): Promise<number> {
    const entries = await Array.fromAsync(client.get(halvesContextId));
    return entries.filter((entry) => entry.text().includes(`"${this.ids.stored}"`)).length;
  }
}

function randomResponseId(): string {
  return `chatcmpl-a1b2c3${crypto.randomUUID().slice(-12)}`;
}

function pairsOf(values: Record<string, string>): object[] {
  return Object.entries(values).map(([key, stringValue]) => ({ key, value: { stringValue } }));
}

async function clientWith(...scopes: string[]): Promise<LedgerClient> {
  return createLedgerClient({ url, token: (await client.access.issue("backend", scopes)).token });
}

function withoutNotes(): Disposable {
  return spyOn(LinkStore.prototype, "add").mockImplementation(() =>
    Promise.reject(new Error("the disk is full")),
  );
}

function withoutComparison(): Disposable {
  return spyOn(RelatedRows.prototype, "namesakesOf").mockImplementation(() =>
    Promise.reject(new Error("the catalog is behind")),
  );
}

const requests = [
  ...sides.map((side) => ({
    name: `the ${side} id`,
    userIn: side,
    requestOf: ({ ids }: Visit) => ({ conversationId: ids[side] }),
  })),
  ...sides.flatMap((userIn) =>
    sides.map((side) => ({
      name: `the ${userIn} user with the ${side} prefix`,
      userIn,
      requestOf: ({ user }: Visit) => ({ user, prefix: prefixes[side] }),
    })),
  ),
];

test.each(requests)(
  "$name takes the traces of a deleted thread, also late ones",
  async ({ userIn, requestOf }) => {
    for (const isLate of [false, true]) {
      const visit = await new Visit(userIn).store();
      const other = await new Visit(userIn, visit.name, "globex/").talk();
      if (!isLate) await visit.flush();
      await Promise.all([visit.deleteThread(), other.deleteThread()]);
      await visit.flush();
      expect(await visit.left()).toBe(2);
      for (const _ of withRepeats(["first"], ["repeated"]))
        expect(await erasedBy(client, requestOf(visit))).toMatchObject({ complete: true });
      expect([await visit.left(), await other.left()]).toEqual([0, 2]);
    }
  },
);

const interrupted = [
  "the stored id",
  "the traced id",
  "the stored user with the traced prefix",
  "the traced user with the stored prefix",
];

test.each(casesOfTier(requests, ({ name }) => interrupted.includes(name)))(
  "the erasure of $name can be interrupted after each context",
  async ({ userIn, requestOf }) => {
    const { prototype } = ServerErasurePort;
    const erase = Reflect.get(prototype, "erase");
    for (const allowed of withRepeats([3], [1, 2, 4])) {
      const visit = await new Visit(userIn).talk();
      const started: Promise<unknown>[] = [];
      {
        using _ = spyOn(prototype, "erase").mockImplementation(async function (
          this: ServerErasurePort,
          ...args
        ) {
          const erasing = started.length < allowed ? erase.apply(this, args) : undefined;
          if (erasing !== undefined && started.push(erasing) < allowed) return await erasing;
          await Promise.all(started);
          throw refused("ERASURE_UNFINISHED", "interrupted");
        });
        await expect(erasedBy(client, requestOf(visit))).rejects.toThrow("interrupted");
      }
      expect(await erasedBy(client, requestOf(visit))).toEqual({ complete: true, gaps: [], stays: {} });
      expect([await visit.left(), await visit.notes()]).toEqual([0, 0]);
    }
  },
);

test.each([
  ["stored", "compared"],
  ["traced", "compared"],
  ["both", "compared"],
  ["stored", "not compared"],
  ["both", "not compared"],
] as const)(
  "a reused id keeps the other user's chat, with the user in %s, and halves that were %s",
  async (userIn, halves) => {
    for (const isSecondDeleted of withRepeats([false], [true]))
      for (const isFirstErased of [true, false]) {
        const first = await new Visit(userIn).talk();
        {
          using _ = halves === "compared" ? undefined : withoutComparison();
          await first.deleteThread();
        }
        const second = await new Visit(userIn, first.name).talk();
        if (isSecondDeleted) await second.deleteThread();
        const [gone, kept] = isFirstErased ? [first, second] : [second, first];
        const before = await kept.left();
        const { complete, stays } = await erasedBy(client, { user: gone.user });
        expect([complete, await gone.left(), await kept.left()]).toEqual([true, 0, before]);
        expect(stays[first.ids.traced]).toContain("another use");
        await erasedBy(client, { user: kept.user });
        expect([await kept.left(), await kept.notes()]).toEqual([0, 0]);
      }
  },
);

describe.each(["both", "traced"] as const)(
  "a reused id whose traces name only its first user, who is named in %s",
  (userIn) => {
    test.each([
      ["is kept", "stored", false, undefined],
      ["is deleted", "stored", true, undefined],
      ["names nobody", "neither", false, undefined],
      ["follows one without a note", "stored", false, withoutNotes],
    ] as const)("a second thread that %s keeps its turns", async (_name, secondIn, isDeleted, fault) => {
      const first = await new Visit(userIn).talk();
      {
        using _ = fault?.();
        await first.deleteThread();
      }
      const second = await new Visit(secondIn, first.name).talk();
      if (isDeleted) await second.deleteThread();
      const before = await second.left();
      const { complete, stays } = await erasedBy(client, { user: first.user });
      expect([complete, await first.left(), await second.left()]).toEqual([true, 0, before]);
      expect(stays[first.ids.traced]).toContain("another use");
      await erasedBy(client, { conversationId: second.ids.traced });
      expect(await second.left()).toBe(0);
    });

    test.each(["stored", "traced"] as const)(
      "that user's own second thread goes, if the %s half names the user",
      async (secondIn) => {
        const first = await new Visit(userIn).talk();
        await first.deleteThread();
        const second = await Object.assign(new Visit(secondIn, first.name), { user: first.user }).talk();
        await erasedBy(client, { user: first.user });
        expect([await first.left(), await second.left()]).toEqual([0, 0]);
      },
    );
  },
);

describe.each([
  ["its user", "both", undefined],
  ["one of its response ids", "stored", randomResponseId],
] as const)(
  "a trace that arrives after its thread's deletion, and has %s",
  (_sign, userIn, nextResponseId) => {
    test.each([
      ["some", "earlier"],
      ["some", "next"],
      ["all", "earlier"],
      ["all", "next"],
    ])(
      "stays that thread's if %s traces are late, and the %s user of the id is erased",
      async (late, erased) => {
        const first = await Object.assign(new Visit(userIn), { nextResponseId }).store();
        if (late === "some") await first.flush();
        await first.turn(`Will the ${first.user} recover?`, "Within a week.");
        await first.deleteThread();
        await first.flush();
        await Bun.sleep(2);
        const second = await Object.assign(new Visit(userIn, first.name), { nextResponseId }).talk();
        const [gone, kept] = erased === "earlier" ? [first, second] : [second, first];
        const before = await kept.left();
        await erasedBy(client, { user: gone.user });
        expect([await gone.left(), await kept.left()]).toEqual([0, before]);
        await erasedBy(client, { user: kept.user });
        expect(await kept.left()).toBe(0);
      },
    );
  },
);

test.each([
  ["kept", false, 1],
  ["deleted", true, 1],
  ["deleted after more responses than a note keeps", true, 9],
])(
  "a cached response and a slow clock leave a trace with the next user, whose thread is %s",
  async (_state, isDeleted, talks) => {
    const cached = randomResponseId();
    const first = Object.assign(new Visit("stored"), { nextResponseId: () => cached });
    await first.talk();
    await first.deleteThread();
    const second = Object.assign(new Visit("stored", first.name), { nextResponseId: () => cached });
    await second.turn(`When may a ${second.user} come?`, "At nine.", Date.now() - 60_000);
    second.nextResponseId = randomResponseId;
    for (let talk = 0; talk < talks; talk += 1) await second.talk();
    if (isDeleted) await second.deleteThread();
    const before = await second.left();
    await erasedBy(client, { user: first.user });
    expect([await first.left(), await second.left()]).toEqual([0, before]);
    await erasedBy(client, { user: second.user });
    expect(await second.left()).toBe(0);
  },
);

test("a user who returns to a reused id shares the new thread, whose erasure takes that user's new trace", async () => {
  const first = await new Visit("both").talk();
  await first.deleteThread();
  await Bun.sleep(2);
  const second = await new Visit("both", first.name).talk();
  await first.turn(`My ${first.user} has met the ${second.user}.`, "Keep them apart.");
  await first.flush();
  await erasedBy(client, { user: second.user });
  expect([await first.left(), await second.left()]).toEqual([2, 0]);
});

test("a deleted thread without traces does not lead to those of the next user of its id", async () => {
  const first = await new Visit("stored").store();
  await first.deleteThread();
  await Bun.sleep(2);
  const second = await new Visit("stored", first.name).talk();
  expect((await erasedBy(client, { user: first.user })).stays[first.ids.traced] ?? "").not.toContain("half");
  expect(await second.left()).toBe(5);
});

/** Returns the two users of an id, whose threads are deleted: the first under `firstFault`, the second without a comparison. */
async function deletedTwice(firstFault: (() => Disposable) | undefined): Promise<[Visit, Visit]> {
  const first = await new Visit("stored").talk();
  {
    using _ = firstFault?.();
    await first.deleteThread();
  }
  const second = await new Visit("stored", first.name).talk();
  using _ = withoutComparison();
  await second.deleteThread();
  return [first, second];
}

describe.each([
  ["no note", withoutNotes],
  ["a note of the thread alone", withoutComparison],
  ["a note of both halves", undefined],
])("an id whose first user has %s, and whose second user's thread was not compared", (_note, firstFault) => {
  test.each([
    ["is free", false, {}],
    ["is free, with the traced prefix", false, { prefix: "otel/" }],
    ["has a third user", true, {}],
  ])("loses only the second user's traces if it %s", async (_name, isTaken, options) => {
    const [first, second] = await deletedTwice(firstFault);
    const third = isTaken ? await new Visit("stored", first.name).talk() : undefined;
    for (let round = 0; round < 2; round += 1) {
      const { stays } = await erasedBy(client, { user: second.user, ...options });
      expect([await first.left(), await second.left(), await third?.left()]).toEqual([2, 0, third && 5]);
      expect(stays[first.ids.traced]).toContain("another use of this id");
    }
  });

  test("keeps the traces of both when a third user is erased", async () => {
    const [first, second] = await deletedTwice(firstFault);
    const third = await new Visit("stored", first.name).talk();
    await erasedBy(client, { user: third.user });
    expect([await first.left(), await second.left(), await third.left()]).toEqual([2, 2, 0]);
    await erasedBy(client, { user: second.user });
    expect([await first.left(), await second.left()]).toEqual([2, 0]);
  });

  test("loses all traces and notes when it is erased itself", async () => {
    for (const isUserErased of [false, true]) {
      const [first, second] = await deletedTwice(firstFault);
      if (isUserErased) await erasedBy(client, { user: second.user });
      await erasedBy(client, { conversationId: second.ids.stored });
      expect([await first.left(), await second.left(), await second.notes()]).toEqual([0, 0, 0]);
    }
  });
});

test("a token that may erase only one half leaves the link, and learns nothing from it", async () => {
  const ofTraces = await clientWith("read:otel/*", "erase:otel/*");
  for (const read of ["read:chats/*", "read:*"]) {
    const visit = await new Visit("stored").talk();
    const { user } = visit;
    const { stays } = await erasedBy(await clientWith(read, "erase:chats/*"), {
      user,
      keepDeniedHalves: true,
    });
    expect(Object.keys(stays)).toEqual(read === "read:*" ? [visit.ids.traced] : []);
    expect((await erasedBy(ofTraces, { user })).stays).toEqual({});
    expect(await visit.left()).toBe(2);
    await erasedBy(client, { user, prefix: "chats/" });
    expect([await visit.left(), await visit.notes()]).toEqual([0, 0]);
  }
  await expect(client.append(halvesContextId, "name:forged", "{}")).rejects.toThrow("reserved");
});

test("threads that are deleted while the catalog is behind still lead from their users to the traces", async () => {
  // One more than can be compared at once.
  const visits = await Array.fromAsync({ length: 5 }, () => new Visit("stored").talk());
  const others = await Array.fromAsync(visits, ({ name }) => new Visit("stored", name, "globex/").talk());
  {
    const caughtUp = Promise.withResolvers<never[]>();
    using _ = spyOn(RelatedRows.prototype, "namesakesOf").mockReturnValue(caughtUp.promise);
    await Promise.all(visits.map((visit) => visit.deleteThread()));
    caughtUp.resolve([]);
  }
  for (const visit of visits) {
    expect(await erasedBy(client, { user: visit.user })).toMatchObject({ complete: true });
    expect([await visit.left(), await visit.notes()]).toEqual([0, 0]);
  }
  for (const other of others) expect(await other.left()).toBe(5);
});

test("without a note, the times of the tombstones decide", async () => {
  using _ = withoutNotes();
  const visit = await new Visit("stored").talk();
  const other = await new Visit("stored", visit.name, "globex/").talk();
  const earlier = new Visit("stored");
  await earlier.turn(`I had a ${earlier.user} that limped.`, "Yes?", Date.now() - 3_600_000);
  await earlier.flush();
  for (const each of [visit, other, earlier]) await each.deleteThread();
  await erasedBy(client, { conversationId: visit.ids.stored });
  const { stays } = await erasedBy(client, { conversationId: earlier.ids.stored });
  expect([await visit.left(), await other.left(), await earlier.left()]).toEqual([0, 2, 1]);
  expect(stays[earlier.ids.traced]).toContain("may be the other half");
});

test("without a note, a reused id keeps the chat of its new user", async () => {
  using _ = withoutNotes();
  const first = await new Visit("both").talk();
  await first.deleteThread();
  const second = await new Visit("both", first.name).talk();
  await erasedBy(client, { user: first.user });
  expect([await first.left(), await second.left()]).toEqual([0, 5]);
});

test("a half that cannot be compared makes a gap, and its namesake is named", async () => {
  const { readRow } = rows;
  const visit = new Visit("stored");
  const gap = { cause: "too-large", text: "it is too large" } as const;
  using _ = spyOn(rows, "readRow").mockImplementation(async (call, id) => {
    const { row, ownsMembers } = await readRow(call, id);
    const isCut = id === visit.ids.stored && row.kind === "conversation";
    return { row: isCut ? { ...row, steps: [], gap } : row, ownsMembers };
  });
  await visit.talk();
  const { gaps, stays } = await erasedBy(client, { conversationId: visit.ids.stored });
  expect(gaps.join()).toContain(`${visit.ids.traced} may be the other half`);
  expect(Object.keys(stays)).toEqual([visit.ids.traced]);
});

test("a doubtful half is named until it is erased", async () => {
  const visit = new Visit("stored");
  await visit.turn(visit.user, "Yes?", Date.now() - 3_600_000);
  await visit.flush();
  for (const _ of ["first", "repeated"])
    expect((await erasedBy(client, { user: visit.user })).stays[visit.ids.traced]).toContain(
      "may be the other half",
    );
  await erasedBy(client, { conversationId: visit.ids.traced });
  expect([await visit.left(), await visit.notes()]).toEqual([0, 0]);
});

test("a repeated erasure spares a simultaneous chat of the same id", async () => {
  const visit = new Visit("traced");
  const conversationId = `threads/${visit.name}`;
  await client.append(conversationId, "message", { role: "user", content: "Is my tortoise asleep?" });
  await visit.store();
  await visit.deleteThread();
  await visit.flush();
  await client.append(conversationId, "message", { role: "assistant", content: "Until the spring." });
  for (const _ of ["first", "second", "third"]) await erasedBy(client, { conversationId });
  expect(await visit.left()).toBe(2);
});

test("a token that may only read writes no note", async () => {
  const visit = await new Visit("stored").talk();
  {
    using _ = withoutNotes();
    await visit.deleteThread();
  }
  await erasedBy(await clientWith("read:*"), { conversationId: visit.ids.stored, keepDeniedHalves: true });
  expect([await visit.left(), await visit.notes()]).toEqual([2, 0]);
});

test("an erasure is incomplete while a half stays that the token cannot see", async () => {
  const visit = await new Visit("stored").talk();
  const request = { user: visit.user, prefix: "chats/" };
  const narrow = await clientWith("read:chats/*", "erase:chats/*");
  const incomplete = { complete: false, gaps: [expect.stringContaining("may not read stays")] };
  expect(await erasedBy(narrow, request)).toMatchObject(incomplete);
  expect(await erasedBy(narrow, request)).toMatchObject(incomplete);
  expect(await erasedBy(client, request)).toMatchObject({ complete: true });
  expect(await visit.left()).toBe(0);
});

test("keepDeniedHalves is incomplete while a half stays that the token cannot see", async () => {
  const narrow = await clientWith("read:chats/*", "erase:chats/*");
  const outcomeOf = async ({ user }: Visit) => {
    const events = await Array.fromAsync(narrow.erasureEvents({ user, keepDeniedHalves: true }));
    return events.find((event) => event.case === "outcome")?.value;
  };
  const traced = await new Visit("stored").talk();
  for (const _ of ["first", "repeated"]) {
    const outcome = await outcomeOf(traced);
    expect(outcome?.complete).toBe(false);
    expect(outcome?.gaps.join()).toContain("both stored and traced");
  }
  expect((await outcomeOf(await new Visit("stored").store()))?.complete).toBe(true);
});

test("the count of conversations without a user leaves out the half that is erased", async () => {
  const visit = await new Visit("stored", "counted", "west/").talk();
  const other = await new Visit("stored", "other", "west/").talk();
  for (const each of [visit, other]) await each.deleteThread();
  const countOf = async (user: string, prefix: string, dryRun: boolean) =>
    (await client.eraseUser(user, { prefix, dryRun })).conversationsWithoutUser;
  expect(await countOf("nobody", "west/", true)).toBe(2);
  expect(await countOf(visit.user, "west/chats/", true)).toBe(0);
  expect(await countOf(visit.user, "west/", true)).toBe(1);
  expect(await countOf(visit.user, "west/", false)).toBe(1);
  expect(await countOf("nobody", "west/", true)).toBe(1);
});

test.each([
  ["names the user", "named/", "both", "", false, 1],
  ["lacks the prefix", "outside/", "stored", "chats/", false, 1],
  ["keeps the traces of another user", "reused/", "stored", "", true, 2],
] as const)(
  "the count of conversations without a user is not lowered by a half that %s",
  async (_name, tenant, userIn, folder, isReused, count) => {
    await client.append(`${tenant}chats/guest`, "message", { role: "user", content: "Are you open today?" });
    const visit = await new Visit(userIn, "desk", tenant).talk();
    await visit.deleteThread();
    if (isReused) await (await new Visit(userIn, visit.name, tenant).talk()).deleteThread();
    const report = await client.eraseUser(visit.user, { prefix: tenant + folder });
    expect([report.conversationsWithoutUser, await visit.left()]).toEqual([count, 0]);
  },
);

test("another tenant's token is refused", async () => {
  const other = await clientWith("read:north/*", "erase:north/*");
  await expect(erasedBy(other, { user: "7", prefix: "south/" })).rejects.toThrow("read:south/*");
});

test("traces that have lost their pointers are counted", async () => {
  const { ids, user } = await new Visit("stored", "expired", "east/").talk();
  {
    using _ = withoutNotes();
    await client.erase(ids.traced, "all");
  }
  const { notices } = await client.eraseUser(user, { prefix: "east/chats/" });
  expect(notices).toContainEqual(expect.stringMatching(/^traces in east\/otel\/traces\/ .* stay: 2;/));
});

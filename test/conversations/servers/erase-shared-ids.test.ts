/** Unrelated users with one conversation id, or in one trace. */

import { afterAll, describe, expect, setDefaultTimeout, spyOn, test } from "bun:test";
import { createLedgerClient, type ErasureReport } from "../../../src/client/index.ts";
import { ServerErasurePort } from "../../../src/answers/erasure/server-port.ts";
import type { JsonObject } from "../../../src/core/json-values.ts";
import { refused } from "../../../src/core/reasons.ts";
import { feedbackKey, sessionFeedbackContext } from "../../../src/readers/feedback/contexts.ts";
import { send } from "../../console/recorded-traces.ts";
import { startInProcessServer } from "../../support/in-process-server.ts";
import { patienceMs } from "../../support/until.ts";
import { spanOf, storedSpanIds, traceContextOf, type TurnOptions, turnSpans } from "../customer-chats.ts";
import { cli, entriesWith } from "../erasing.ts";

setDefaultTimeout(4 * patienceMs);
const server = await startInProcessServer(new URL("../../../src/server/store-writer.ts", import.meta.url));
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const client = createLedgerClient({ url });

const own = ["My ferret limps.", "Bring the ferret at nine."];
const others = ["My parrot sneezes.", "Bring the parrot at ten."];
const greeting = ["Hi", "Hello, how can I help you today?"];
let services = 0;

/** A service in which all chats have one id. */
class Desk {
  readonly service = `desk${(services += 1)}`;
  readonly session = `default-${this.service}`;
  readonly id = `otel/${this.service}/${this.session}`;
  readonly leaver = `leaver-${this.service}`;
  readonly other = `other-${this.service}`;

  async turn(user: string | undefined, texts: readonly string[], more: Partial<TurnOptions> = {}) {
    const spans = turnSpans({ service: this.service, session: this.session, user, texts, ...more });
    await send(url, spans);
    return spans;
  }

  async log(user: string | undefined, body: string, attribute = "gen_ai.conversation.id"): Promise<void> {
    const attributes = { [attribute]: this.session, ...(user !== undefined && { "user.id": user }) };
    await send(url, [{ body, attributes, resource: { attributes: { "service.name": this.service } } }]);
  }

  /** Stores and traces two turns, which join the halves. */
  async chat(contextId: string, user: string, pet: string, isNamedIn = { stored: true, traced: true }) {
    const texts = [
      `My ${pet} limps.`,
      `Since when does the ${pet} limp?`,
      `The ${pet} fell today.`,
      `Bring the ${pet}.`,
    ];
    const spans: JsonObject[] = [];
    for (const end of [2, 4]) {
      const [question, answer] = texts.slice(end - 2, end);
      await client.append(contextId, "message", {
        role: "user",
        content: question,
        ...(isNamedIn.stored && { user }),
      });
      spans.push(...(await this.turn(isNamedIn.traced ? user : undefined, texts.slice(0, end))));
      await client.append(contextId, "message", { role: "assistant", content: answer });
    }
    return spans;
  }

  forget(
    options: { wholeTraces?: boolean; dryRun?: boolean; onlyTraces?: boolean } = {},
  ): Promise<ErasureReport> {
    return client.eraseUser(this.leaver, { allApplications: true, ...options });
  }

  /** A list brings the catalog up to date first. Behind the chats of earlier tests, the report would have a further notice. */
  async forgetAtRest(): Promise<ErasureReport> {
    await client.conversations();
    return await this.forget();
  }
}

/** Returns `whole`, `gone` or `torn` for each list of spans. */
async function statesOf(...turns: readonly (readonly JsonObject[])[]): Promise<string[]> {
  const stored = await storedSpanIds(client, turns.flat());
  return turns.map((spans) => {
    const { length } = spans.filter(({ spanId }) => stored.has(spanId));
    return length === 0 ? "gone" : length === spans.length ? "whole" : "torn";
  });
}

const messagesIn = async (contextId: string): Promise<number> =>
  (await Array.fromAsync(client.get(contextId, { key: "message" }))).length;

test("other users' turns stay, with equal greetings too, and the answer is quiet", async () => {
  const desk = new Desk();
  const instructions = "You answer for a vet. Most people ask: My ferret limps.";
  const gone = [await desk.turn(desk.leaver, greeting, { instructions })];
  const kept = [await desk.turn(desk.other, greeting, { instructions })];
  gone.push(await desk.turn(desk.leaver, [...greeting, ...own], { instructions }));
  kept.push(await desk.turn(desk.other, [...greeting, ...others], { instructions }));
  kept.push(await desk.turn(desk.other, ["My ferret?", "Please bring the ferret at nine or ten."]));
  const { out } = await cli(url, ["erase", "--user", desk.leaver, "--dry-run"]);
  expect(out).toContain("spared: 3 turns of other users");
  expect(await desk.forget()).toMatchObject({
    complete: true,
    otherUsers: [],
    conversations: [{ id: desk.id, otherUsers: [], sparedTurns: 3 }],
    stays: [],
    notices: [],
  });
  expect(await statesOf(...gone, ...kept)).toEqual(["gone", "gone", "whole", "whole", "whole"]);
  expect((await client.conversations({ user: desk.leaver })).conversations).toEqual([]);
  expect((await client.conversations({ user: desk.other })).conversations).toMatchObject([{ id: desk.id }]);
  expect(await desk.forget()).toMatchObject({ complete: true, conversations: [], erased: [] });
});

test("wholeTraces takes all turns of the id", async () => {
  const desk = new Desk();
  const turns = [await desk.turn(desk.leaver, own), await desk.turn(desk.other, others)];
  expect(await desk.forget({ wholeTraces: true })).toMatchObject({ otherUsers: [desk.other] });
  expect(await statesOf(...turns)).toEqual(["gone", "gone"]);
});

describe("another user's turn goes, and the report says so first, if it has the user's words", () => {
  const [question = "", answer = ""] = own;
  const toolCall = {
    role: "assistant",
    parts: [{ type: "tool_call", id: "1", name: "book", arguments: {} }],
  };
  const resumed = [{ role: "user", parts: [{ type: "text", content: question }] }, toolCall];
  test.each<[string, string[], string[], Partial<TurnOptions>]>([
    ["in its history", own, [...own, ...others], {}],
    ["that are short, in its history", ["4711", "Noted."], ["4711", "Noted.", ...others], {}],
    ["in a window of its history", own, ["…", answer, ...others], {}],
    ["in one prompt", own, [`Before:\n- ${question}\nNow: ${others[0]}`, "Yes."], {}],
    ["in running text", own, [`Before, ${question} We said: ${answer} Now ${others[0]}`, "Yes."], {}],
    ["in its instructions", own, others, { instructions: `A customer said "${question.toUpperCase()}"` }],
    [
      "in a run that it resumes",
      own,
      others,
      { attributes: { "gen_ai.input.messages": JSON.stringify(resumed) } },
    ],
    [
      "escaped in an attribute",
      ["Mein Frettchen hat Flöhe.", "Ja."],
      others,
      { attributes: { memory: String.raw`{"facts":"\nMein Frettchen hat Fl\u00f6he."}` } },
    ],
    [
      "without spaces",
      ["我的雪貂走路一瘸一拐", "好"],
      others,
      { instructions: "摘要我的雪貂走路一瘸一拐等等" },
    ],
  ])("%s", async (_name, said, repeated, more) => {
    const desk = new Desk();
    const turns = [
      await desk.turn(desk.leaver, said),
      await desk.turn(desk.other, repeated, more),
      await desk.turn(`third-${desk.service}`, ["My gecko sleeps.", "That is normal."]),
    ];
    const report = await desk.forget();
    expect(await statesOf(...turns)).toEqual(["gone", "gone", "whole"]);
    expect(report).toMatchObject({ complete: true, otherUsers: [desk.other] });
    expect(report.notices[0]).toStartWith(`group chat: the messages of "${desk.other}"`);
  });
});

test("a group chat goes with its pointers, and the command says so in its first line", async () => {
  const desk = new Desk();
  const turns = [await desk.turn(desk.leaver, own), await desk.turn(desk.other, [...own, ...others])];
  const { code, out } = await cli(url, ["erase", "--user", desk.leaver]);
  expect([code, out.split("\n")[0]]).toEqual([
    0,
    `group chat: this also erases the messages of ${desk.other}`,
  ]);
  expect(await statesOf(...turns)).toEqual(["gone", "gone"]);
  expect(await Array.fromAsync(client.list({ prefix: desk.id }))).toEqual([]);
});

/** Returns the text of all files in the user's copy. */
async function copyOf(user: string): Promise<string> {
  const texts: string[] = [];
  await client.exportUser(user, (_, data) => texts.push(new TextDecoder().decode(data)), {
    allApplications: true,
  });
  return texts.join();
}

test("a stranger whose question has the user's common phrase is neither erased nor in the copy", async () => {
  const desk = new Desk();
  const gone = await desk.turn(desk.leaver, ["Where is my order?", "It left the depot today."]);
  const first = ["I live in Elmroad, where is my order with the cage?", "It comes tomorrow."];
  const kept = [
    await desk.turn(desk.other, first),
    await desk.turn(desk.other, [...first, ...others], { attributes: { topic: "where is my order" } }),
  ];
  expect(await copyOf(desk.leaver)).not.toContain("Elmroad");
  const { otherUsers, stays } = await desk.forget();
  expect([otherUsers, stays.length]).toEqual([[], 2]);
  expect(await statesOf(gone, ...kept)).toEqual(["gone", "whole", "whole"]);
});

test("a copy has another turn only if that shares the user's history", async () => {
  const desk = new Desk();
  await desk.turn(desk.leaver, own);
  await desk.turn(desk.other, [...own, ...others]);
  await desk.turn(`third-${desk.service}`, ["My gecko sleeps.", "Yes."], {
    instructions: `Asked before: ${own[0]}`,
  });
  await desk.turn(undefined, ["My gerbil bites.", "Yes.", own[0] ?? "", "Again?"]);
  expect((await copyOf(desk.leaver)).match(/parrot|gecko|gerbil/g)?.every((pet) => pet === "parrot")).toBe(
    true,
  );
});

test("a text that another turn had before the user is not the user's", async () => {
  const desk = new Desk();
  const attributes = { suggestions: JSON.stringify([own[0]]) };
  const turns = [
    await desk.turn(desk.other, others, { attributes }),
    await desk.turn(desk.leaver, own),
    await desk.turn(desk.other, others, { attributes }),
  ];
  expect((await desk.forget()).stays).toEqual([]);
  expect(await statesOf(...turns)).toEqual(["whole", "gone", "whole"]);
});

test("doubtful turns stay and are named, and also erases them", async () => {
  const desk = new Desk();
  const long = "My ferret has been limping since it fell off the sofa.";
  const beforeSignIn = await desk.turn(undefined, own);
  const named = await desk.turn(desk.leaver, [...own, long, "I see."]);
  const doubtful = [
    await desk.turn(undefined, ["My gecko sleeps.", "That is normal."]),
    await desk.turn(desk.other, [long, "Come by."]),
    await desk.turn(desk.other, [`${own[0]} And so does my parrot.`, "Come by."]),
  ];
  const { stays } = await desk.forget({ dryRun: true });
  expect(stays.map(({ context }) => context).toSorted()).toEqual(
    doubtful.map(([span]) => traceContextOf(span)).toSorted(),
  );
  const also = doubtful.slice(0, 1).map(([span]) => traceContextOf(span));
  await Array.fromAsync(client.erasureEvents({ user: desk.leaver, also }));
  expect(await statesOf(beforeSignIn, named, ...doubtful)).toEqual([
    "gone",
    "gone",
    "gone",
    "whole",
    "whole",
  ]);
});

describe.each(["one id", "no id"])("a batch's trace with %s", (ids) => {
  test.each([
    ["names nobody", () => ({}), "whole"],
    ["names an operator", () => ({ "user.id": "operator" }), "whole"],
    ["names the user", ({ leaver }: Desk) => ({ "user.id": leaver }), "gone"],
    ["lists the questions", () => ({ questions: JSON.stringify([own[0], others[0]]) }), "gone"],
  ])("keeps the other users' parts below a root that %s", async (_name, attributesOf, rootState) => {
    const desk = new Desk();
    const parent = spanOf(desk.service, attributesOf(desk));
    const more = { parent, ...(ids === "no id" && { session: undefined }) };
    const turns = [await desk.turn(desk.other, others, more), await desk.turn(desk.leaver, own, more)];
    await send(url, [parent]);
    expect(await desk.forget()).toMatchObject({ complete: true, otherUsers: [], stays: [] });
    expect(await statesOf(...turns, [parent])).toEqual(["whole", "gone", rootState]);
  });
});

test("a batch outside the prefix's conversations is named if its root keeps the user's words", async () => {
  for (const questions of [[own[0]], []]) {
    const desk = new Desk();
    const parent = spanOf(desk.service, { questions: JSON.stringify(questions) });
    const more = { parent, session: undefined };
    const turns = [await desk.turn(desk.other, others, more), await desk.turn(desk.leaver, own, more)];
    await send(url, [parent]);
    const { stays } = await client.eraseUser(desk.leaver, { prefix: `otel/${desk.service}/` });
    expect(stays.map(({ context }) => context)).toEqual(questions.map(() => traceContextOf(parent)));
    expect(await statesOf(...turns, [parent])).toEqual(["whole", "gone", "whole"]);
  }
});

test("a shared id that is chosen with also loses only the user's turns", async () => {
  const desk = new Desk();
  const turns = [await desk.turn(desk.leaver, own), await desk.turn(desk.other, others)];
  await client.append(`chats/${desk.session}`, "message", {
    role: "user",
    content: "Hello",
    user: desk.leaver,
  });
  await Array.fromAsync(client.erasureEvents({ user: desk.leaver, prefix: "chats/", also: [desk.id] }));
  expect(await statesOf(...turns)).toEqual(["gone", "whole"]);
});

test("log records and feedback go with their user alone", async () => {
  const desk = new Desk();
  await desk.turn(desk.leaver, own);
  await desk.turn(desk.other, others);
  for (const attribute of ["gen_ai.conversation.id", "session.id"]) {
    await desk.log(desk.leaver, `${desk.service}gone`, attribute);
    await desk.log(undefined, `${desk.service}gone: ${own[0]}`, attribute);
    await desk.log(desk.other, `${desk.service}kept`, attribute);
  }
  for (const message of (await client.conversation(desk.id)).messages) {
    const word = JSON.stringify(message.parts).includes("ferret") ? "gone" : "kept";
    await client.addFeedback(desk.id, { message, note: `${desk.service}${word}` });
  }
  await client.append(sessionFeedbackContext("otel/", desk.session), feedbackKey, {
    note: `${desk.service}kept`,
  });
  const { notices } = await desk.forgetAtRest();
  expect(await entriesWith(client, `${desk.service}gone`)).toBe(0);
  expect(await entriesWith(client, `${desk.service}kept`)).toBe(5);
  expect(notices).toEqual([expect.stringContaining(`notes on the whole of ${desk.id} stay`)]);
});

test("a group chat's history in single log records is named, and a greeting is not", async () => {
  const desk = new Desk();
  const say = (user: string, content: string): Promise<unknown> => {
    const attributes = {
      "event.name": "gen_ai.user.message",
      "gen_ai.conversation.id": desk.session,
      "user.id": user,
    };
    return send(url, [
      { body: { content }, attributes, resource: { attributes: { "service.name": desk.service } } },
    ]);
  };
  const question = `My ${desk.service} ferret limps.`;
  await desk.turn(desk.leaver, greeting);
  for (const text of ["Hi", question]) await say(desk.leaver, text);
  for (const text of ["Hi", question, `My ${desk.service} parrot sneezes.`]) await say(desk.other, text);
  const { stays } = await desk.forget({ dryRun: true });
  expect(stays).toMatchObject([{ context: desk.id }]);
  await fetch(`${url}/v1/conversations?user=${desk.leaver}&also=${desk.id}`, { method: "DELETE" });
  const left = await Array.fromAsync(
    client.get(desk.id, { key: "log" }),
    (entry) => entry.json<JsonObject>()["body"],
  );
  expect(left).toEqual([{ content: "Hi" }, { content: `My ${desk.service} parrot sneezes.` }]);
});

test("a title may be any user's, so no user's list has it, and an erasure names it", async () => {
  const desk = new Desk();
  await desk.turn(desk.leaver, own);
  await desk.turn(desk.other, others);
  await client.setTitle(desk.id, "Whose pet");
  expect((await client.conversations({ user: desk.other })).conversations).toMatchObject([{ title: "" }]);
  const { notices } = await desk.forgetAtRest();
  expect(notices).toEqual([expect.stringContaining(`the titles of ${desk.id} stay`)]);
});

describe("a stored chat that is joined to a shared id", () => {
  test.each([true, false])("stays if it is another's; it names its user: %p", async (stored) => {
    const desk = new Desk();
    const contextId = `chats/${desk.session}`;
    const kept = await desk.chat(contextId, desk.other, "parrot", { stored, traced: true });
    const gone = await desk.turn(desk.leaver, own);
    expect((await client.halves(contextId)).halves).toHaveLength(2);
    for (const _ of ["first", "repeated"]) expect(await desk.forget()).toMatchObject({ complete: true });
    expect([...(await statesOf(gone, kept)), await messagesIn(contextId)]).toEqual(["gone", "whole", 4]);
  });

  test.each([
    ["user", { stored: true, traced: true }],
    ["user", { stored: false, traced: true }],
    ["id", { stored: true, traced: true }],
  ])("goes by its %s without the other users' traces: %j", async (subject, isNamedIn) => {
    const desk = new Desk();
    const contextId = `chats/${desk.session}`;
    const gone = await desk.chat(contextId, desk.leaver, "ferret", isNamedIn);
    const kept = await desk.turn(desk.other, others);
    for (const _ of ["first", "repeated"]) {
      await (subject === "id" ? client.eraseConversation(contextId) : desk.forget());
      expect([...(await statesOf(gone, kept)), await messagesIn(contextId)]).toEqual(["gone", "whole", 0]);
    }
  });

  test.each(["whole", "deleted"])("that is %s loses only its user's traces by its id", async (state) => {
    const desk = new Desk();
    const contextId = `${desk.service}/chats/${desk.session}`;
    const kept = [await desk.turn(desk.other, greeting)];
    const gone = await desk.chat(contextId, desk.leaver, "ferret");
    kept.push(await desk.turn(desk.other, others));
    await client.append(contextId, "message", { role: "user", content: "Thanks.", user: desk.leaver });
    const running = turnSpans({
      service: desk.service,
      session: desk.session,
      user: desk.other,
      texts: others,
    });
    if (state === "deleted") await client.erase(contextId, "all");
    for (const _ of ["first", "repeated"]) {
      expect(await client.eraseConversation(contextId)).toMatchObject({ complete: true, stays: [] });
      expect(await statesOf(gone, ...kept)).toEqual(["gone", "whole", "whole"]);
    }
    await send(url, running);
    expect(await statesOf(running)).toEqual(["whole"]);
  });

  test("that is deleted still leads to its traces after another user's erasure", async () => {
    const desk = new Desk();
    const contextId = `chats/${desk.session}`;
    const turns = [await desk.chat(contextId, desk.other, "parrot"), await desk.turn(desk.leaver, own)];
    turns.push(await desk.turn(`third-${desk.service}`, greeting));
    await client.erase(contextId, "all");
    await desk.forget();
    expect(await statesOf(...turns)).toEqual(["whole", "gone", "whole"]);
    await client.eraseConversation(contextId);
    expect(await statesOf(...turns)).toEqual(["gone", "gone", "whole"]);
  });

  test.each([true, false])("stays if it is another's, and has lost its traces; named: %p", async (stored) => {
    const desk = new Desk();
    const contextId = `chats/${desk.session}`;
    await desk.chat(contextId, desk.other, "parrot", { stored, traced: true });
    const gone = await desk.turn(desk.leaver, own);
    await client.eraseUser(desk.other, { allApplications: true, onlyTraces: true });
    for (const _ of ["first", "repeated"]) {
      expect(await desk.forget()).toMatchObject({ complete: true });
      expect([...(await statesOf(gone)), await messagesIn(contextId)]).toEqual(["gone", 4]);
    }
    expect((await desk.forget()).stays).toMatchObject([{ context: contextId }]);
  });

  test("goes by its user without another user's stored chat, and its id leads to no erasure of both", async () => {
    const desk = new Desk();
    const [ours, theirs] = [`chats/${desk.session}`, `threads/${desk.session}`];
    const turns = [
      await desk.chat(ours, desk.leaver, "ferret"),
      await desk.chat(theirs, desk.other, "parrot"),
    ];
    const { stays } = await client.eraseConversation(ours, { dryRun: true });
    expect(stays).toMatchObject([
      { context: desk.id, why: expect.stringContaining("by its id with its user") },
    ]);
    for (const _ of ["first", "repeated"]) {
      await desk.forget();
      expect([await messagesIn(ours), await messagesIn(theirs)]).toEqual([0, 4]);
      expect(await statesOf(...turns)).toEqual(["gone", "whole"]);
    }
  });
});

describe("the deletion of another chat with the id has noted a group chat's turns as its own", () => {
  /** Returns the user's turn, and the turns that `later` sends between two deletions. */
  async function turnsAroundDeletions(
    desk: Desk,
    later: () => Promise<JsonObject[][]>,
  ): Promise<JsonObject[][]> {
    const deleteChatOf = async (name: string): Promise<void> => {
      await desk.chat(`chats/${desk.session}`, `${name}-${desk.service}`, name);
      await client.erase(`chats/${desk.session}`, "all");
    };
    const first = await desk.turn(desk.leaver, own);
    await deleteChatOf("gecko");
    const turns = [first, ...(await later())];
    await deleteChatOf("toad");
    expect(await statesOf(turns.flat())).toEqual(["whole"]);
    return turns;
  }

  const quoteAndChatter = (desk: Desk) => async (): Promise<JsonObject[][]> => [
    await desk.turn(desk.other, [...own, ...others]),
    await desk.turn(desk.other, ["My snail is slow.", "That is usual for a snail."]),
  ];

  async function sendGatewaySpan(desk: Desk): Promise<JsonObject> {
    const [{ attributes }] = turnSpans({ service: desk.service, texts: [...own, "And the cat?", "At ten."] });
    const hashed = { ...(attributes as JsonObject), "session.id": desk.session, "llm.user": "5f4dcc" };
    const span = spanOf(desk.service, hashed);
    await send(url, [span]);
    return span;
  }

  test.each([false, true])("those with the user's words go; wholeTraces: %p", async (wholeTraces) => {
    const desk = new Desk();
    const turns = await turnsAroundDeletions(desk, quoteAndChatter(desk));
    expect(await desk.forget({ wholeTraces })).toMatchObject({ complete: true, otherUsers: [desk.other] });
    expect(await statesOf(...turns)).toEqual(["gone", "gone", "whole"]);
  });

  test("a gateway's trace of the user's turn, which has only a hash of the user, is named", async () => {
    const desk = new Desk();
    const turns = await turnsAroundDeletions(desk, quoteAndChatter(desk));
    const span = await sendGatewaySpan(desk);
    const { stays } = await desk.forget();
    expect(await statesOf(...turns)).toEqual(["gone", "gone", "whole"]);
    expect(stays.map(({ context }) => context)).toContain(traceContextOf(span));
  });

  test("a gateway's trace stays although the traces that name users are gone in a later round", async () => {
    const desk = new Desk();
    const contextId = `chats/${desk.session}`;
    const gone = [await desk.turn(desk.leaver, own)];
    const spans = await desk.chat(contextId, `first-${desk.service}`, "gecko");
    await client.erase(contextId, "all");
    gone.push(await desk.turn(desk.other, [...own, ...others]));
    spans.push(...(await desk.chat(contextId, `second-${desk.service}`, "toad")));
    await client.erase(contextId, "all");
    for (const trace of new Set(spans.map(traceContextOf))) await client.erase(trace, "all");
    const span = await sendGatewaySpan(desk);
    const { complete, stays } = await desk.forget();
    expect([complete, await statesOf(...gone, [span])]).toEqual([true, ["gone", "gone", "whole"]]);
    expect(stays.map(({ context }) => context)).toContain(traceContextOf(span));
  });

  test.each([false, true])(
    "a batch's other turn stays when only it is left under a root with the words; its user quotes elsewhere: %p",
    async (quotesElsewhere) => {
      const desk = new Desk();
      const third = `third-${desk.service}`;
      const parent = spanOf(desk.service, { questions: own[0] });
      const turns = await turnsAroundDeletions(desk, async () => {
        if (quotesElsewhere) await desk.turn(third, [...own, "And mine?", "At ten."]);
        const quote = await desk.turn(desk.other, [...own, ...others], { parent });
        const chatter = await desk.turn(third, ["My snail is slow.", "That is usual for a snail."], {
          parent,
        });
        await send(url, [parent]);
        return [quote, chatter, [parent]];
      });
      const { complete, stays } = await desk.forget();
      expect([complete, await statesOf(...turns)]).toEqual([true, ["gone", "gone", "whole", "whole"]]);
      expect(stays.map(({ context }) => context)).toContain(traceContextOf(parent));
    },
  );

  test("one that gets a span during the erasure goes in a later round", async () => {
    const desk = new Desk();
    const turns = await turnsAroundDeletions(desk, quoteAndChatter(desk));
    const late = [spanOf(desk.service, {}, turns[1]?.[1])];
    const { prototype } = ServerErasurePort;
    const erase = Reflect.get(prototype, "erase");
    // The feedback on a turn is erased in a step before the turn.
    const { messages } = await client.conversation(desk.id);
    const message = messages.findLast(({ parts }) => JSON.stringify(parts).includes(others[1] ?? ""));
    await client.addFeedback(desk.id, { message, note: "helpful" });
    let sent: Promise<unknown> | undefined;
    using _ = spyOn(prototype, "erase").mockImplementation(async function (this: ServerErasurePort, ...args) {
      await (sent ??= send(url, late));
      return await erase.apply(this, args);
    });
    expect(await desk.forget()).toMatchObject({ complete: true });
    expect(await statesOf(...turns, late)).toEqual(["gone", "gone", "whole", "gone"]);
  });

  test("those without a user, or with the words inside a longer question, are named", async () => {
    const desk = new Desk();
    const turns = await turnsAroundDeletions(desk, async () => [
      await desk.turn(undefined, [...own, ...others]),
      await desk.turn(desk.other, [`A friend says: ${own[0]} Is that bad?`, "It may be."]),
      await desk.turn(undefined, others),
    ]);
    const { stays } = await desk.forget();
    expect(await statesOf(...turns)).toEqual(["gone", "whole", "whole", "whole"]);
    const named = stays.map(({ context }) => context);
    expect(turns.map(([span = {}]) => named.includes(traceContextOf(span)))).toEqual([
      false,
      true,
      true,
      false,
    ]);
  });
});

test("a stranger's stored chat stays although only its opening differs from the user's words", async () => {
  const desk = new Desk();
  const contextId = `chats/${desk.session}`;
  await client.append(contextId, "message", { role: "assistant", content: "Bob, is the third of May fine?" });
  await desk.chat(contextId, desk.other, "parrot", { stored: false, traced: true });
  await desk.chat(`chats/own-${desk.service}`, desk.leaver, "parrot");
  expect((await desk.forget()).stays).toMatchObject([{ context: contextId }]);
  expect(await messagesIn(contextId)).toBe(5);
});

describe("the earlier use of a reused id names its user only in the stored chat", () => {
  const storedOnly = { stored: true, traced: false };

  async function deleteEarlierChat(desk: Desk): Promise<void> {
    await desk.chat(`chats/${desk.session}`, desk.other, "parrot", storedOnly);
    await client.erase(`chats/${desk.session}`, "all");
  }

  test("its turn with an answer that only the user's stored chat has is named", async () => {
    const desk = new Desk();
    const [contextId, fixed] = [`chats/${desk.session}`, "You are now connected to a nurse."];
    const kept = await desk.turn(undefined, ["…", fixed, ...others]);
    await deleteEarlierChat(desk);
    await desk.chat(contextId, desk.leaver, "ferret");
    await client.append(contextId, "message", { role: "assistant", content: fixed });
    const { stays } = await desk.forget();
    expect(await statesOf(kept)).toEqual(["whole"]);
    expect(stays.map(({ context }) => context)).toContain(traceContextOf(kept[0]));
  });

  test("a doubt about its turn lets no late turn of the user in", async () => {
    const desk = new Desk();
    const doubtful = await desk.turn(undefined, own);
    await deleteEarlierChat(desk);
    await desk.chat(`chats/${desk.session}`, desk.leaver, "ferret", storedOnly);
    const late = turnSpans({
      service: desk.service,
      session: desk.session,
      texts: ["It is worse.", "Come."],
    });
    const { stays } = await desk.forget();
    expect(stays.map(({ context }) => context)).toContain(traceContextOf(doubtful[0]));
    await send(url, late);
    expect(await statesOf(doubtful, late)).toEqual(["whole", "gone"]);
  });
});

describe.each(["shared", "reused"])("a fixed text of the application, with a %s id", (kind) => {
  const fixed = "Welcome to the vet, how can we help?";

  test.each([
    ["before the first question", true],
    ["among the answers", false],
  ])("%s costs a stranger nothing", async (_name, isWelcome) => {
    const desk = new Desk();
    const contextId = `chats/${desk.session}`;
    const kept = await desk.turn(desk.other, ["…", fixed, "I live in Elmroad.", "Noted."]);
    if (kind === "reused") {
      await desk.chat(contextId, desk.other, "parrot");
      await client.erase(contextId, "all");
    }
    const say = (): Promise<unknown> =>
      client.append(contextId, "message", { role: "assistant", content: fixed });
    if (isWelcome) await say();
    const gone = await desk.chat(contextId, desk.leaver, "ferret");
    if (!isWelcome) await say();

    expect(await copyOf(desk.leaver)).not.toContain("Elmroad");
    const { otherUsers, stays } = await desk.forget();
    expect([otherUsers, await statesOf(gone, kept)]).toEqual([[], ["gone", "whole"]]);
    expect(stays.some(({ context }) => context === traceContextOf(kept[0]))).toBe(!isWelcome);
  });
});

test("the log records of another use of the id stay, although all its traces had the user's words", async () => {
  const desk = new Desk();
  const contextId = `chats/${desk.session}`;
  const gone = [await desk.turn(desk.leaver, own)];
  const spans = await desk.chat(contextId, `first-${desk.service}`, "gecko");
  await client.erase(contextId, "all");
  gone.push(await desk.turn(desk.other, [...own, ...others]));
  spans.push(...(await desk.chat(contextId, `second-${desk.service}`, "toad")));
  await client.erase(contextId, "all");
  for (const trace of new Set(spans.map(traceContextOf))) await client.erase(trace, "all");
  await desk.log(undefined, `The cage of ${desk.service} is clean.`);
  expect(await entriesWith(client, `The cage of ${desk.service}`)).toBe(1);

  expect(await desk.forget()).toMatchObject({ complete: true });
  expect(await statesOf(...gone)).toEqual(["gone", "gone"]);
  expect(await entriesWith(client, `The cage of ${desk.service}`)).toBe(1);
});

test("a group chat that goes whole loses the turns that repeat the user's words first", async () => {
  const desk = new Desk();
  const later = ["The ferret fell today.", "Keep the ferret warm."];
  const turns = [await desk.turn(desk.leaver, own)];
  // Its exporter is faster than that of the turn that it repeats.
  turns.push(await desk.turn(desk.other, [...later, ...others], { attributes: { memory: own[0] } }));
  turns.push(await desk.turn(desk.leaver, later));
  const { erased } = await desk.forget();
  expect(erased[0]?.context).toBe(traceContextOf(turns[1]?.[0] ?? {}));
  expect(await statesOf(turns.flat())).toEqual(["gone"]);
});

test("a question that only the history of a failed run has is the user's", async () => {
  const desk = new Desk();
  const [question = ""] = own;
  const history = JSON.stringify([{ role: "user", parts: [{ type: "text", content: question }] }]);
  const attributes = {
    "session.id": desk.session,
    "user.id": desk.leaver,
    "pydantic_ai.all_messages": history,
  };
  const failed = [spanOf(desk.service, attributes)];
  await send(url, failed);
  const repeating = await desk.turn(desk.other, others, { instructions: `Still open: ${question}` });
  await desk.forget();
  expect(await statesOf(failed, repeating)).toEqual(["gone", "gone"]);
});

test.each([1, 2, 3])(
  "an erasure that ends after %d contexts finds the repeated words again",
  async (allowed) => {
    const desk = new Desk();
    const later = ["The ferret fell today.", "Keep the ferret warm."];
    const gone = [
      await desk.turn(desk.leaver, own),
      await desk.turn(desk.other, [...own, ...others]),
      await desk.turn(desk.leaver, later),
      await desk.turn(desk.other, [...later, ...others]),
    ];
    const kept = await desk.turn(`third-${desk.service}`, ["My gecko sleeps.", "That is normal."]);
    const { prototype } = ServerErasurePort;
    const erase = Reflect.get(prototype, "erase");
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
      await expect(Array.fromAsync(client.erasureEvents({ user: desk.leaver }))).rejects.toThrow(
        "interrupted",
      );
    }
    await desk.forget();
    expect(await statesOf(gone.flat(), kept)).toEqual(["gone", "whole"]);
  },
);

describe("onlyTraces", () => {
  test.each(["the user", "the stored id", "the traced id"])(
    "of %s leaves the stored chat and its feedback",
    async (subject) => {
      const desk = new Desk();
      const contextId = `chats/${desk.session}`;
      const spans = await desk.chat(contextId, desk.leaver, "ferret");
      await client.addFeedback(contextId, { note: "helpful" });
      await desk.log(undefined, `${desk.service}gone`);
      const id = subject === "the stored id" ? contextId : desk.id;
      for (const _ of ["first", "repeated"]) {
        const options = { onlyTraces: true };
        const report = await (subject === "the user"
          ? desk.forget(options)
          : client.eraseConversation(id, options));
        expect(report).toMatchObject({ complete: true, stays: [] });
        expect([...(await statesOf(spans)), await messagesIn(contextId)]).toEqual(["gone", 4]);
      }
      expect(await entriesWith(client, `${desk.service}gone`)).toBe(0);
      expect(await client.feedback(contextId)).toMatchObject([{ note: "helpful" }]);
      await desk.forget();
      expect(await messagesIn(contextId)).toBe(0);
    },
  );

  test("leaves messages that are stored among the pointers", async () => {
    const desk = new Desk();
    const spans = await desk.turn(desk.leaver, own);
    await client.append(desk.id, "message", { role: "user", content: "Hello" });
    expect(await cli(url, ["erase", "--conversation", desk.id, "--only-traces"])).toMatchObject({ code: 0 });
    expect([...(await statesOf(spans)), await messagesIn(desk.id)]).toEqual(["gone", 1]);
  });

  test("is refused beside options that take more", async () => {
    const answer = await fetch(`${url}/v1/conversations?user=7&only_traces=true&related=true`, {
      method: "DELETE",
    });
    expect([answer.status, await answer.text()]).toEqual([
      400,
      expect.stringContaining("only_traces excludes"),
    ]);
    expect(await cli(url, ["erase", "chats/7", "--only-traces"])).toMatchObject({ code: 2 });
  });
});

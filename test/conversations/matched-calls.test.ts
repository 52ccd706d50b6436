/** The span of a tool finds the model's request by its place and its arguments. */

import { expect, test } from "bun:test";
import type { Conversation } from "../../src/readers/conversation.ts";
import { briefAbridgers, losslessAbridgers } from "../../src/readers/abridgement.ts";
import { valueKeyOf } from "../../src/readers/formats/values.ts";
import { readConversation } from "../../src/readers/read-conversation.ts";
import { ReadProgress } from "../../src/readers/read-progress.ts";
import { stepsOf } from "../../src/readers/steps.ts";
import { asking, type Asked, goingOn, tool } from "./called-tools.ts";
import { portOf } from "./contexts-port.ts";
import { failed, model, type Node, ofKind, read, request, rolesOf, storedTrees } from "./span-trees.ts";

const refund: Asked = ["refund", { order: 5 }];

function runsOf(conversation: Conversation): string[] {
  return stepsOf(conversation)
    .filter(({ kind }) => kind === "tool")
    .map(({ tool: name, call, result }) =>
      [name, call && valueKeyOf(call.arguments), result && valueKeyOf(result.value)].join(" "),
    );
}

async function runsBetween(calls: Asked[], ...spans: Node[]): Promise<string[]> {
  const results = resultsIn(spans).join(" ");
  return runsOf(await read(request(asking(...calls), ...spans, goingOn(calls, results))));
}

function resultsIn(spans: readonly Node[]): unknown[] {
  return spans.map(({ attributes }) => JSON.parse((attributes?.["output.value"] ?? '""') as string));
}

test.each(["tool - refund", "mcp__shop__refund", "RefundTool.run", "invoker"])(
  "a span named %s is the call with its arguments",
  async (name) => {
    expect(await runsBetween([refund], tool(name, { order: 5 }, "paid"))).toEqual([
      'refund {"order":5} "paid"',
    ]);
  },
);

test.each<[string, unknown]>([
  ["in another order", { to: "Leeds", order: 5 }],
  ["with a default and another type", { order: "5", to: "Leeds", express: false }],
  ["in a wrapper", { name: "ship", arguments: '{"order": 5, "to": "Leeds"}' }],
  ["without names", { args: [5, "Leeds"], kwargs: {} }],
  ["as Python prints them", "{'order': 5, 'to': 'Leeds'}"],
])("arguments %s are the same", async (_, given) => {
  const runs = await runsBetween([["ship", { order: 5, to: "Leeds" }]], tool("invoker", given, "sent"));
  expect(runs).toEqual(['ship {"order":5,"to":"Leeds"} "sent"']);
});

test.each<[string, unknown]>([
  ["other values", { order: 6 }],
  ["the same value under another name", { days: 5 }],
  ["no arguments", {}],
])("a span of another name with %s is a call of its own", async (_, given) => {
  const turn = request(asking(refund), tool("audit", given, "noted"), goingOn([refund], "paid and noted"));
  expect(runsOf(await read(turn))).toEqual([
    'refund {"order":5} "paid and noted"',
    `audit ${JSON.stringify(given)} "noted"`,
  ]);
});

test.each<[string, unknown, string]>([
  ["another text", "deleted", "refunded"],
  ["another member", { order: 5, state: "deleted" }, '{"order": 5, "state": "refunded"}'],
  ["another long text", "deleted ".repeat(5000), "refunded ".repeat(5000)],
])("a span of another name whose result is %s is a call of its own", async (_, result, told) => {
  const turn = request(asking(refund), tool("delete", { order: 5 }, result), goingOn([refund], told));
  const port = portOf(await storedTrees([turn]));
  for (const progress of [new ReadProgress(), new ReadProgress(briefAbridgers())]) {
    const conversation = await readConversation(port, "otel/shop/chat", { progress });
    expect(conversation && runsOf(conversation).map((run) => run.split(" ", 1)[0])).toEqual([
      "refund",
      "delete",
    ]);
  }
});

test.each<[string, unknown, string]>([
  ["in a wrapper", { content: [{ type: "text", text: "paid\nin full" }] }, "paid\nin full"],
  [
    "as Python writes it",
    { to: "Malmö", note: null, paid: true },
    "{'to': 'Malm\\u00f6', 'note': None, 'paid': True}",
  ],
])("a span of another name with the model's result %s is the call", async (_, result, told) => {
  const turn = request(asking(refund), tool("invoker", { order: 5 }, result), goingOn([refund], told));
  expect(runsOf(await read(turn))).toHaveLength(1);
});

test("of two spans with the same arguments, the name decides, whichever is first", async () => {
  const spans = [tool("audit", { order: 5 }, "noted"), tool("tool - refund", { order: 5 }, "paid")];
  for (const order of [spans, spans.toReversed()])
    expect(await runsBetween([refund], ...order)).toEqual([
      'refund {"order":5} "paid"',
      'audit {"order":5} "noted"',
    ]);
});

test("of two requests with the same arguments, the closer name decides", async () => {
  const calls: Asked[] = [
    ["search", {}],
    ["search_docs", {}],
  ];
  const spans = [tool("tool - search_docs", {}, "docs"), tool("tool - search", {}, "web")];
  expect(await runsBetween(calls, ...spans)).toEqual(['search {} "web"', 'search_docs {} "docs"']);
});

test("many parallel calls of one tool get their own results in any order", async () => {
  const orders = Array.from({ length: 40 }, (_, at) => at);
  const calls = orders.map((order): Asked => ["refund", { order }]);
  const spans = orders.toReversed().map((order) => tool("invoker", { order }, `paid ${order}`));
  expect(runsOf(await read(request(asking(...calls), ...spans, goingOn(calls, "paid"))))).toEqual(
    orders.map((order) => `refund {"order":${order}} "paid ${order}"`),
  );
});

test("a repetition stays two calls", async () => {
  const spans = [tool("invoker", { order: 5 }, "paid"), tool("invoker", { order: 5 }, "paid again")];
  const expected = ['refund {"order":5} "paid"', 'refund {"order":5} "paid again"'];
  expect(await runsBetween([refund, refund], ...spans)).toEqual(expected);
  expect(await runsBetween([refund], ...spans)).toHaveLength(2);
});

test("a span after the result is not the call", async () => {
  const turn = request(asking(refund), goingOn([refund], "paid"), tool("audit", { order: 5 }, "noted"));
  expect(runsOf(await read(turn))).toEqual(['refund {"order":5} "paid"', 'audit {"order":5} "noted"']);
});

test("a span of another name is a call of its own, unless the model has got its result", async () => {
  const namesAfter = async (span: Node): Promise<unknown[]> =>
    runsOf(await read(request(asking(refund), span))).map((run) => run.split(" ", 1)[0]);
  expect(await namesAfter(tool("delete", { order: 5 }, "deleted"))).toEqual(["refund", "delete"]);
  expect(await namesAfter(failed(tool("delete"), "locked"))).toEqual(["refund", "delete"]);
});

test.each<[string, Node]>([
  ["a longer name", tool("tools/call refund", { order: 5 }, { content: [{ type: "text", text: "paid" }] })],
  ["another name and the same values", tool("pay_back", { args: [5], kwargs: {} }, "paid")],
])("an inner layer with %s counts once", async (_, inner) => {
  expect(await runsBetween([refund], tool("refund", { order: 5 }, "paid", inner))).toHaveLength(1);
});

test.each<[string, string, Node]>([
  ["another result", "refund", tool("refund_audit", { order: 5 }, "noted")],
  ["other arguments under the same name", "invoker", tool("invoker", { account: 7 }, "paid")],
])("an inner tool with %s is a further call", async (_, name, inner) => {
  expect(await runsBetween([refund], tool(name, { order: 5 }, "paid", inner))).toHaveLength(2);
});

test("without results, an inner tool with a longer name is a further call", async () => {
  const inner = [tool("refund_check"), tool("refund_audit")];
  expect(await runsBetween([refund], tool("refund", undefined, undefined, ...inner))).toHaveLength(3);
});

test.each([
  ["the same long result count once", "", 1],
  ["long results that end differently stay two", "void", 2],
])("in an abridged reading too, layers with %s", async (_, end, count) => {
  const receipt = "paid ".repeat(5000);
  const inner = tool("tools/call refund", { order: 5 }, { content: [{ type: "text", text: receipt + end }] });
  const turn = request(
    asking(refund),
    tool("refund", { order: 5 }, receipt, inner),
    goingOn([refund], "paid"),
  );
  const port = portOf(await storedTrees([turn]));
  for (const progress of [new ReadProgress(), new ReadProgress(losslessAbridgers())]) {
    const conversation = await readConversation(port, "otel/shop/chat", { progress });
    expect(conversation && runsOf(conversation)).toHaveLength(count);
  }
});

test("a subagent beside its tool comes before the result, although it seems to end a little later", async () => {
  const research: Asked = ["research", { task: "bike" }];
  const span = { ...tool("research", { task: "bike" }, "3"), longerMs: 4, restNs: 100_000 };
  const subagent = ofKind("AGENT", { "gen_ai.agent.name": "research" }, model("", ["bike"], "3"));
  const conversation = await read(request(asking(research), span, subagent, goingOn([research], "3")));
  expect(rolesOf(conversation)).toBe("user assistant task assistant tool assistant");
});

test("a subagent beside a span with a longer name comes before the one result", async () => {
  const research: Asked = ["research", { task: "bike" }];
  const span = tool("tool - research", { task: "bike" }, "3", { delayMs: 20 });
  const subagent = {
    ...ofKind("AGENT", { "gen_ai.agent.name": "research" }, model("", ["bike"], "3")),
    delayMs: -15,
  };
  const conversation = await read(
    request(asking(research), span, subagent, { ...goingOn([research], "3"), delayMs: 30 }),
  );
  expect(rolesOf(conversation)).toBe("user assistant task assistant tool assistant");
});

/** A tool call that only carries a structured result is the model's answer. */

import { expect, test } from "bun:test";
import { summaryOf } from "../../src/readers/summary.ts";
import { type Asked, asking, callsOf, chat, goingOn, question, resultsOf, tool } from "./called-tools.ts";
import { chatOf, failed, type Node, ofKind, read, request, said } from "./span-trees.ts";

const fields = { vendor: "Acme Tools", total: 118.5 };
const invoice: Asked = ["Invoice", fields];
const asAnswer = { toolCalls: 0, lastAnswer: JSON.stringify(fields), problem: "" };
const asCall = { toolCalls: 1, lastAnswer: "" };

function returning(output: unknown, ...children: Node[]): Node {
  return ofKind("CHAIN", { "output.value": JSON.stringify(output) }, ...children);
}

function askingWith(attributes: object): Node {
  return { attributes: { ...asking(invoice).attributes, ...attributes } };
}

const withParameters = (parameters: object): Node =>
  askingWith({ "llm.invocation_parameters": JSON.stringify(parameters) });
const described = withParameters({ tools: [{ description: "Correctly extracted `Invoice` with all" }] });
const forced = withParameters({ tool_choice: { type: "function", function: { name: "Invoice" } } });

test.each<[string, unknown]>([
  ["as it is", fields],
  ["in another order, with an empty default", { total: 118.5, note: null, vendor: "Acme Tools" }],
  ["as Pydantic prints it", "vendor='Acme Tools' total=118.5"],
  ["beside the raw response", { raw: { id: "r-1" }, parsed: fields }],
  ["within a graph's state", { messages: [], structured_response: fields }],
])("a call that the function returns %s is its answer", async (_, output) => {
  expect(summaryOf(await read(returning(output, asking(invoice))))).toMatchObject(asAnswer);
});

test("parallel calls that the function returns as a list are its answer", async () => {
  const other = { vendor: "Bolt", total: 3 };
  const conversation = await read(returning([fields, other], asking(invoice, ["Invoice", other])));
  expect(chatOf(conversation)).toEqual([question, JSON.stringify(fields), JSON.stringify(other)]);
});

test.each<[string, Node]>([
  ["Instructor's description", described],
  ["Pydantic AI's name", asking(["final_result", fields])],
])("without a function, a call that nothing runs is the answer by %s", async (_, call) => {
  expect(summaryOf(await read(call))).toMatchObject(asAnswer);
});

test.each<[string, Node]>([
  ["the model has chosen", withParameters({ tool_choice: "auto", tools: [{ name: "Invoice" }] })],
  ["is forced, and may run without a span", forced],
  ["is returned for approval", returning({ tool: "Invoice", arguments: fields }, asking(invoice))],
  ["is returned as a message", returning(callsOf([invoice]), asking(invoice))],
  ["is returned with an outcome", returning({ ...fields, status: "waiting" }, asking(invoice))],
  ["is Instructor's in a turn that crashes", failed(request(described), "out of memory")],
  [
    "is Instructor's in a turn that waits",
    request(described, failed(ofKind("CHAIN", {}), "GraphInterrupt(())")),
  ],
  ["is Instructor's and runs", request(described, tool("Invoice", fields, "filed"))],
  ["runs and gives its arguments back", returning(fields, asking(invoice), tool("Invoice", fields, fields))],
])("a call that %s stays a call", async (_, turn) => {
  expect(summaryOf(await read(turn))).toMatchObject(asCall);
});

test("a call of Instructor whose result the model gets stays a call", async () => {
  const conversation = await read(request(described, goingOn([invoice], "filed")));
  expect(summaryOf(conversation)).toMatchObject({ toolCalls: 1, lastAnswer: "It is done." });
});

test("a later history does not bring an answer back as a call", async () => {
  const first: Asked = ["final_result", fields];
  const history = [said("user", question), callsOf([first]), resultsOf([first], "Final result processed.")];
  const conversation = await read(
    asking(first),
    chat([...history, said("user", "Thanks!")], said("assistant", "Gladly.")),
  );
  expect(chatOf(conversation)).toEqual([question, JSON.stringify(fields), "Thanks!", "Gladly."]);
  expect(conversation.messages).toHaveLength(4);
});

test("an attempt that the library has rejected is a failed call, unlike a tool before it", async () => {
  const [search, attempt]: [Asked, Asked] = [
    ["search", { number: 17 }],
    ["Invoice", { vendor: "" }],
  ];
  for (const [earlier, failures] of [
    [attempt, 1],
    [search, 0],
  ] as const) {
    const history = [said("user", question), callsOf([earlier]), resultsOf([earlier], "Try again.")];
    const conversation = await read(returning(fields, asking(earlier), chat(history, callsOf([invoice]))));
    expect(summaryOf(conversation)).toMatchObject({ ...asAnswer, toolCalls: 1, failures });
  }
});

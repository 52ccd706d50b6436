/**
 * The spans of a model that calls tools, and those of the tools, for `span-trees.ts`.
 *
 * @module
 */

import { type Node, ofKind, said } from "./span-trees.ts";

export type Asked = readonly [name: string, given: object];

export const question = "Please see to my order.";

export function callsOf(calls: readonly Asked[]): object {
  const parts = calls.map(([name, given], at) => ({
    type: "tool_call",
    id: `call_${at}`,
    name,
    arguments: given,
  }));
  return { role: "assistant", parts };
}

export function resultsOf(calls: readonly Asked[], response: string): object {
  return {
    role: "tool",
    parts: calls.map((_, at) => ({ type: "tool_call_response", id: `call_${at}`, response })),
  };
}

export function chat(input: readonly object[], output: object): Node {
  return {
    attributes: {
      "gen_ai.operation.name": "chat",
      "gen_ai.input.messages": JSON.stringify(input),
      "gen_ai.output.messages": JSON.stringify([output]),
    },
  };
}

export function asking(...calls: Asked[]): Node {
  return chat([said("user", question)], callsOf(calls));
}

export function goingOn(calls: readonly Asked[], result: string): Node {
  return chat(
    [said("user", question), callsOf(calls), resultsOf(calls, result)],
    said("assistant", "It is done."),
  );
}

/** It has no call id. */
export function tool(name: string, input?: unknown, output?: unknown, ...children: Node[]): Node {
  const values = { "input.value": JSON.stringify(input), "output.value": JSON.stringify(output) };
  return ofKind("TOOL", { "tool.name": name, ...values }, ...children);
}

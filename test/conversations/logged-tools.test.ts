/** The log records of a coding agent's tools, in versions that give them no ids. */

import { create } from "@bufbuild/protobuf";
import { expect, test } from "bun:test";
import { EntrySchema } from "../../src/gen/converge/context/v1/context_pb.ts";
import { summaryOf } from "../../src/readers/summary.ts";
import { conversationIn } from "./written-traces.ts";

type Logged = readonly [name: string, attributes: object];

const chat = "otel/shop/chat-7";
const ran: Logged = ["tool_result", { tool_name: "Bash", success: "true" }];
const rejected: Logged = ["tool_decision", { tool_name: "Bash", decision: "reject" }];
const endedRejected: Logged = ["tool_result", { tool_name: "Bash", success: "false", decision: "reject" }];

test.each<[string, Logged[], number]>([
  ["rejections after runs of the same tool are further calls", [ran, ran, rejected, rejected], 4],
  ["a rejection and its result are one call", [ran, rejected, endedRejected], 2],
])("%s", async (_, tools, calls) => {
  const events: Logged[] = [
    ["user_prompt", { prompt: "fix the bug" }],
    ["api_request", { model: "claude-opus-4-8", input_tokens: 100, output_tokens: 5 }],
    ...tools,
  ];
  const entries = events.map(([name, own], at) => {
    const record = {
      timeUnixNano: `${10 + at}000000`,
      body: `claude_code.${name}`,
      attributes: { "session.id": "chat-7", ...own },
      resource: { attributes: { "service.name": "shop" } },
      scope: { name: "agent" },
    };
    const payload = new TextEncoder().encode(JSON.stringify(record));
    return create(EntrySchema, { key: "log", payload, sequence: BigInt(at + 1) });
  });
  expect(summaryOf(await conversationIn(new Map([[chat, entries]]), chat)).toolCalls).toBe(calls);
});

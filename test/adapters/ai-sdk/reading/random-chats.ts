// Random chats as the events of their requests, with the messages that the SDK builds from them.
import { isToolUIPart, readUIMessageStream, type UIMessage, type UIMessageChunk } from "ai";
import * as fc from "fast-check";

const step = fc.subarray(["data", "reasoning", "text", "tool", "broken", "source", "file", "text"] as const);
const pause = fc.constantFrom("approve", "deny", "page");
const run = fc.record({ steps: fc.array(step, { minLength: 1, maxLength: 2 }), pause });
const turn = fc.record({ runs: fc.array(run, { minLength: 1, maxLength: 3 }), waits: fc.boolean() });

export const chatPlans = fc.record({
  turns: fc.array(turn, { minLength: 1, maxLength: 3 }),
  /** False as without the SDK's option `generateMessageId`. */
  hasIds: fc.boolean(),
});

type ValueOf<Of> = Of extends fc.Arbitrary<infer Value> ? Value : never;
export type ChatPlan = ValueOf<typeof chatPlans>;

export interface ChatRequest {
  /** The page's messages. */
  readonly messages: readonly UIMessage[];
  readonly events: readonly UIMessageChunk[];
  /** The answer as the server has it after the request. */
  readonly answer: UIMessage;
}

export async function requestsOf({ turns, hasIds }: ChatPlan): Promise<ChatRequest[]> {
  const requests: ChatRequest[] = [];
  const history: UIMessage[] = [];
  for (const [number, { runs, waits }] of turns.entries()) {
    history.push({ id: `q${number}`, role: "user", parts: [{ type: "text", text: `Question ${number}` }] });
    const id = `a${number}`;
    let [copy, opening]: [UIMessage | undefined, UIMessageChunk[]] = [undefined, []];
    for (const [at, { steps, pause }] of runs.entries()) {
      const name = `${number}.${at}`;
      const isLast = at === runs.length - 1;
      const totalUsage = { inputTokens: 100 * (requests.length + 1), outputTokens: 7 };
      const events: UIMessageChunk[] = [
        { type: "start", ...((hasIds || at > 0) && { messageId: id }), messageMetadata: { model: "small" } },
        ...opening,
        ...steps.flatMap((kinds, place): UIMessageChunk[] => [
          { type: "start-step" },
          ...["text", ...kinds].flatMap((kind, index) => eventsOf(kind, `${name}.${place}.${index}`)),
          ...(place === steps.length - 1 && (!isLast || waits) ? pauseEvents(pause, name) : []),
          { type: "finish-step" },
        ]),
        { type: "finish", messageMetadata: { totalUsage } },
      ];
      const answer = await folded(events, copy);
      requests.push({ messages: copy === undefined ? [...history] : [...history, copy], events, answer });
      copy = isLast ? { ...answer, id } : answered({ ...answer, id }, pause, name);
      opening = {
        approve: [{ type: "tool-output-available", toolCallId: name, output: "paid" } as const],
        deny: [{ type: "tool-output-denied", toolCallId: name } as const],
        page: [],
      }[pause];
    }
    if (copy !== undefined) history.push(copy);
  }
  return requests;
}

function eventsOf(kind: string, id: string): UIMessageChunk[] {
  const call = { type: "tool-input-available", toolCallId: id, toolName: kind, input: { id } } as const;
  switch (kind) {
    case "text":
    case "reasoning":
      return [
        { type: `${kind}-start`, id: "0" },
        ...[`${kind} `, id].map((delta) => ({ type: `${kind}-delta` as const, id: "0", delta })),
        { type: `${kind}-end`, id: "0" },
      ];
    case "tool":
      return [call, { type: "tool-output-available", toolCallId: id, output: `result ${id}` }];
    case "broken":
      return [call, { type: "tool-output-error", toolCallId: id, errorText: "timed out" }];
    case "source":
      return [{ type: "source-url", sourceId: id, url: "https://example.com/" }];
    case "file":
      return [{ type: "file", mediaType: "image/png", url: "data:image/png;base64,AAAA" }];
    default:
      return ["searching", "found"].map((data) => ({ type: "data-status", id, data }));
  }
}

function pauseEvents(pause: string, toolCallId: string): UIMessageChunk[] {
  const call = { type: "tool-input-available", toolCallId, toolName: pause, input: {} } as const;
  return pause === "page"
    ? [call]
    : [call, { type: "tool-approval-request", toolCallId, approvalId: toolCallId }];
}

function answered(message: UIMessage, pause: string, callId: string): UIMessage {
  const approval = { id: callId, approved: pause === "approve", ...(pause === "deny" && { reason: "No." }) };
  const change =
    pause === "page"
      ? { state: "output-available", output: "Bergen" }
      : { state: "approval-responded", approval };
  const parts = message.parts.map((part) =>
    isToolUIPart(part) && part.toolCallId === callId ? { ...part, ...change } : part,
  );
  return { ...message, parts } as UIMessage;
}

async function folded(
  events: readonly UIMessageChunk[],
  continued: UIMessage | undefined,
): Promise<UIMessage> {
  const stream = new ReadableStream<UIMessageChunk>({
    start(controller) {
      for (const event of events) controller.enqueue(structuredClone(event));
      controller.close();
    },
  });
  const states = readUIMessageStream({ stream, ...(continued && { message: structuredClone(continued) }) });
  return (await Array.fromAsync(states)).reduce((_, later) => later);
}

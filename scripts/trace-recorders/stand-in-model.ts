/**
 * A stand-in for the APIs of OpenAI and Gemini that follows a script, and logs what it was asked, has answered and would bill.
 *
 * @module
 */

import type { ModelLog } from "../../test/conversations/trace-recording.ts";

const script = [
  { call: { name: "find_order", args: { order: 7 } } },
  { text: "Order 7 was lost. Shall I refund it?" },
  { call: { name: "refund_order", args: { order: 7 } } },
  { text: "The refund has failed. Shall I tell support?" },
  { text: "Support knows." },
];

/** With `failsOnce`, the second call gets the status 500. */
export function standInModel(log: ModelLog, failsOnce: boolean): (request: Request) => Promise<Response> {
  let answers = 0;
  return async (request) => {
    const { pathname } = new URL(request.url);
    await request.arrayBuffer();
    // Some tracers have times in milliseconds.
    await Bun.sleep(5);
    if (pathname.endsWith("/embeddings")) {
      log.push({ input: 9, output: 0, cached: 0 });
      return Response.json({ data: [{ index: 0, embedding: [0.6, 0.8] }], usage: { prompt_tokens: 9 } });
    }
    if (failsOnce && answers === 1 && log.at(-1)?.error === undefined) {
      log.push({ input: 0, output: 0, cached: 0, error: "the model is overloaded" });
      return Response.json({ error: { message: "the model is overloaded" } }, { status: 500 });
    }
    const { text, call } = script[answers++] ?? {};
    const [id, input, output, cached] = [
      `chatcmpl-${answers}`,
      100 * answers + 1,
      10 + answers,
      32 * (answers - 1),
    ];
    log.push({ id, input, output, cached, text, tool: call?.name });
    if (pathname.includes(":generateContent"))
      return Response.json({
        responseId: id,
        modelVersion: "small-1",
        candidates: [
          {
            content: { role: "model", parts: [call ? { functionCall: call } : { text }] },
            finishReason: "STOP",
          },
        ],
        usageMetadata: {
          promptTokenCount: input,
          candidatesTokenCount: output,
          cachedContentTokenCount: cached,
          totalTokenCount: input + output,
        },
      });
    const calls = call && [
      {
        id: `call_${answers}`,
        type: "function",
        function: { name: call.name, arguments: JSON.stringify(call.args) },
      },
    ];
    const message = { role: "assistant", content: text ?? null, tool_calls: calls };
    return Response.json({
      id,
      object: "chat.completion",
      created: 1_798_000_000,
      model: "small-1",
      choices: [{ index: 0, message, finish_reason: call ? "tool_calls" : "stop" }],
      usage: {
        prompt_tokens: input,
        completion_tokens: output,
        total_tokens: input + output,
        prompt_tokens_details: { cached_tokens: cached },
      },
    });
  };
}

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
    const { stream } = (await request.json()) as { stream?: boolean };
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
    const called = call && { name: call.name, arguments: JSON.stringify(call.args) };
    if (pathname.endsWith("/responses")) {
      const item = called
        ? { type: "function_call", call_id: `call_${answers}`, ...called }
        : { type: "message", role: "assistant", content: [{ type: "output_text", text, annotations: [] }] };
      return Response.json({
        id,
        object: "response",
        created_at: 1_798_000_000,
        model: "small-1",
        status: "completed",
        tools: [],
        tool_choice: "auto",
        parallel_tool_calls: true,
        output: [{ id: `item_${answers}`, status: "completed", ...item }],
        usage: {
          input_tokens: input,
          output_tokens: output,
          total_tokens: input + output,
          input_tokens_details: { cached_tokens: cached, cache_write_tokens: 0 },
          output_tokens_details: { reasoning_tokens: 0 },
        },
      });
    }
    const calls = called && [{ index: 0, id: `call_${answers}`, type: "function", function: called }];
    const message = { role: "assistant", content: text ?? null, tool_calls: calls };
    const completion = {
      id,
      object: stream ? "chat.completion.chunk" : "chat.completion",
      created: 1_798_000_000,
      model: "small-1",
      choices: [
        { index: 0, [stream ? "delta" : "message"]: message, finish_reason: call ? "tool_calls" : "stop" },
      ],
      usage: {
        prompt_tokens: input,
        completion_tokens: output,
        total_tokens: input + output,
        prompt_tokens_details: { cached_tokens: cached },
      },
    };
    const headers = { "content-type": "text/event-stream" };
    return stream
      ? new Response(`data: ${JSON.stringify(completion)}\n\ndata: [DONE]\n\n`, { headers })
      : Response.json(completion);
  };
}

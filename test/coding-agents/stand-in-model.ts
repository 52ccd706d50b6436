/**
 * A model on loopback that speaks OpenAI's Responses API and Gemini's API. It gives scripted answers, and logs their tokens.
 *
 * @module
 */

export interface Call {
  readonly name: string;
  readonly namespace?: string;
  readonly args: object;
}

export interface Answer {
  readonly text?: string;
  readonly thought?: string;
  readonly call?: Call;
}

/** Returns the next answer to a request, which is given as JSON. */
export type Script = (request: string) => Answer;

export interface StandInModel extends Disposable {
  readonly url: string;
  readonly requests: string[];
}

/** Of every answer. `input` includes `cached`, and `output` includes `thoughts`. */
export const usage = { input: 100, cached: 40, output: 10, thoughts: 3 };

export function startModel(script: Script): StandInModel {
  const requests: string[] = [];
  const server = Bun.serve({
    hostname: "127.0.0.1",
    port: 0,
    async fetch(request) {
      const { pathname } = new URL(request.url);
      if (pathname.endsWith(":generateContent"))
        return Response.json(
          geminiEvents({ text: "<state_snapshot>The story so far.</state_snapshot>" }, 0)[0],
        );
      const isGemini = pathname.endsWith(":streamGenerateContent");
      if (!isGemini && !pathname.endsWith("/responses")) return new Response(null, { status: 404 });
      const body = await request.text();
      const number = requests.push(body);
      const events = (isGemini ? geminiEvents : responsesEvents)(script(body), number);
      const text = events.map((event) => `data: ${JSON.stringify(event)}\n\n`).join("");
      return new Response(text, { headers: { "content-type": "text/event-stream" } });
    },
  });
  return { url: server.url.origin, requests, [Symbol.dispose]: () => void server.stop(true) };
}

function responsesEvents({ text, thought, call }: Answer, number: number): object[] {
  const items = [
    thought && { type: "reasoning", id: `rs_${number}`, summary: [{ type: "summary_text", text: thought }] },
    text && {
      type: "message",
      id: `msg_${number}`,
      role: "assistant",
      content: [{ type: "output_text", text }],
    },
    call && {
      type: "function_call",
      id: `fc_${number}`,
      call_id: `call_${number}`,
      name: call.name,
      namespace: call.namespace,
      arguments: JSON.stringify(call.args),
    },
  ].filter(Boolean);
  const id = `resp_${number}`;
  const counts = {
    input_tokens: usage.input,
    input_tokens_details: { cached_tokens: usage.cached },
    output_tokens: usage.output,
    output_tokens_details: { reasoning_tokens: usage.thoughts },
    total_tokens: usage.input + usage.output,
  };
  return [
    { type: "response.created", response: { id } },
    ...items.map((item) => ({ type: "response.output_item.done", item })),
    { type: "response.completed", response: { id, usage: counts } },
  ];
}

function geminiEvents({ text, thought, call }: Answer, number: number): object[] {
  const parts = [
    thought && { text: thought, thought: true },
    text && { text },
    call && { functionCall: { name: call.name, args: call.args } },
  ].filter(Boolean);
  const usageMetadata = {
    promptTokenCount: usage.input,
    cachedContentTokenCount: usage.cached,
    candidatesTokenCount: usage.output - usage.thoughts,
    thoughtsTokenCount: usage.thoughts,
    totalTokenCount: usage.input + usage.output,
  };
  const candidates = [{ content: { role: "model", parts }, finishReason: "STOP" }];
  return [{ candidates, usageMetadata, responseId: `response-${number}` }];
}

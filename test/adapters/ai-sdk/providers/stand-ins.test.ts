// Each rule of a stand-in, with a history that breaks only that rule.
import { afterAll, expect, test } from "bun:test";
import { type AnthropicBody, anthropicApi } from "./anthropic.ts";
import { googleApi } from "./google.ts";
import { openAiApi } from "./openai.ts";
import { type Api, type LoggedCall, type Reply, startStandIn } from "./stand-in.ts";

const reply: Reply = {
  blocks: [
    { type: "reasoning", text: "Hm." },
    { type: "text", text: "Rain." },
  ],
  finish: "stop",
  tokens: { input: 10, cached: 0, output: 5 },
};

/** Starts a stand-in whose requests have the history in `field`. */
function start<Body>(api: Api<Body>, field: keyof Body) {
  const log: LoggedCall[] = [];
  let next = reply;
  const standIn = startStandIn(api, () => next, log);
  afterAll(() => standIn[Symbol.asyncDispose]());
  const post = (history: readonly object[]): Promise<Response> =>
    fetch(standIn.url, { method: "POST", body: JSON.stringify({ [field]: history }) });
  return {
    /** Returns the events of the answer. */
    async answer(history: readonly object[], given = reply): Promise<string> {
      next = given;
      const response = await post(history);
      next = reply;
      const text = await response.text();
      expect(response.status, text).toBe(200);
      return text;
    },
    async expectRefusal(words: string, history: readonly object[]): Promise<void> {
      const response = await post(history);
      expect(await response.text()).toContain(words);
      expect([response.status, log.at(-1)?.refusal]).toEqual([400, expect.stringContaining(words)]);
    },
  };
}

const idIn = (events: string, prefix: string): string =>
  new RegExp(`"(${prefix}[0-9a-f]{32})"`).exec(events)?.[1] ?? "";

{
  const { answer, expectRefusal } = start(openAiApi(), "input");
  const user = { role: "user", content: "Weather?" };
  const itemsOf = (events: string): [object, object] => [
    { type: "item_reference", id: idIn(events, "rs_") },
    { type: "item_reference", id: idIn(events, "msg_") },
  ];
  const [reasoning, message] = itemsOf(await answer([user]));
  const cutOff = itemsOf(await answer([user], { ...reply, cut: { by: "error", at: 0.99 } }));
  const call = (id = "c"): object => ({
    type: "function_call",
    call_id: id,
    name: "weather",
    arguments: "{}",
  });
  const output = (id = "c"): object => ({ type: "function_call_output", call_id: id, output: "rain" });
  const long = "c".repeat(65);

  test("OpenAI takes a whole history", () => answer([user, reasoning, message, user, call(), output()]));

  test.each<[string, object[]]>([
    ["not found", [user, ...cutOff, user]],
    ["Duplicate item", [user, reasoning, message, reasoning, message, user]],
    ["without its required following item", [user, reasoning, user]],
    ["without its required 'reasoning' item", [user, message, user]],
    ["No tool output found", [user, call(), user]],
    ["No tool call found", [user, output()]],
    ["Missing required parameter", [user, call(), { ...output(), output: undefined }]],
    ["string too long", [user, call(long), output(long)]],
    ["unsupported image", [{ role: "user", content: [{ image_url: "data:image/tiff;base64,AAAA" }] }]],
  ])("OpenAI refuses: %s", (words, history) => expectRefusal(words, history));
}

{
  const { answer, expectRefusal } = start<AnthropicBody>(anthropicApi(), "messages");
  const user = (...content: object[]): object => ({ role: "user", content });
  const assistant = (...content: object[]): object => ({ role: "assistant", content });
  const text = (words: string): object => ({ type: "text", text: words });
  const [question, words] = [user(text("Weather?")), text("Rain.")];
  const thinkingAfter = async (history: object[]): Promise<object> => ({
    type: "thinking",
    thinking: "Hm.",
    signature: idIn(await answer(history), "Eq"),
  });
  const turns = (...thoughts: (object | undefined)[]): object[] => [
    ...thoughts.flatMap((thought) => [question, thought ? assistant(thought, words) : assistant(words)]),
    question,
  ];
  const first = await thinkingAfter(turns());
  const second = await thinkingAfter(turns(first));
  const third = await thinkingAfter(turns(first, second));
  const use = (id = "c", input: unknown = {}): object => ({ type: "tool_use", id, name: "weather", input });
  const result = (id = "c"): object => ({ type: "tool_result", tool_use_id: id, content: "rain" });
  const round = [assistant(use()), user(result())];

  test("Anthropic takes a whole history", () => answer([...turns(first, second, third), ...round]));
  test("Anthropic takes a history without its oldest thinking", () =>
    answer(turns(undefined, second, third)));

  test.each<[string, object[]]>([
    ["non-empty content", [question, assistant(), question]],
    ["non-whitespace text", [user(text(""))]],
    ["non-whitespace text", [question, assistant(text("\n\n")), question]],
    ["unsupported media_type", [user({ type: "image", source: { media_type: "image/tiff" } })]],
    ["without `tool_result`", [question, assistant(use()), question]],
    ["without `tool_result`", [question, assistant(use()), user(words, result())]],
    ["unexpected `tool_use_id`", [question, assistant(words), user(result())]],
    ["should match pattern", [question, assistant(use("weather:0")), user(result("weather:0"))]],
    ["must be unique", [question, ...round, ...round]],
    ["valid dictionary", [question, assistant(use("c", "{")), user(result())]],
    ["cannot be `thinking`", [question, assistant(first), question]],
    ["Invalid `signature`", turns({ ...first, signature: "" })],
    ["Invalid `signature`", turns({ ...first, thinking: "H" })],
    ["bound to a different conversation", [user(text("News?")), assistant(first, words), question]],
    ["bound to a different conversation", turns(first, undefined, third)],
    ["must end with a user message", [question, assistant(words)]],
  ])("Anthropic refuses: %s (%#)", (refusal, history) => expectRefusal(refusal, history));
}

{
  const { answer, expectRefusal } = start(googleApi(), "contents");
  const user = (...parts: object[]): object => ({ role: "user", parts });
  const model = (...parts: object[]): object => ({ role: "model", parts });
  const [question, words] = [user({ text: "Weather?" }), model({ text: "Rain." })];
  const unsigned = { functionCall: { name: "weather", args: {} } };
  const call = { ...unsigned, thoughtSignature: idIn(await answer([question]), "Cs") };
  const result = { functionResponse: { name: "weather", response: {} } };

  test("Google takes a whole history, in which only the first call of the current turn is signed", () =>
    answer([
      question,
      model(unsigned),
      user(result),
      words,
      question,
      model(call, unsigned),
      user(result, result),
    ]));

  test.each<[string, object[]]>([
    ["parts must not be empty", [question, model(), question]],
    ["empty text parameter", [user({ text: "" })]],
    ["Unsupported MIME type", [user({ inlineData: { mimeType: "image/tiff" } })]],
    ["Corrupted thought signature", [question, model({ ...call, thoughtSignature: "other" }), user(result)]],
    ["missing a thought_signature", [question, model(unsigned), user(result)]],
    ["function_call.args", [question, model({ ...call, functionCall: { args: "{" } }), user(result)]],
    ["function call turn comes immediately", [question, words, model(call), user(result)]],
    ["function response turn comes immediately", [question, words, user(result)]],
    ["number of function response parts", [question, model(call, unsigned), user(result)]],
    ["must end with a user turn", [question, words]],
  ])("Google refuses: %s", (refusal, history) => expectRefusal(refusal, history));
}

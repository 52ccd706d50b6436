/**
 * A whole reply as the events of a stream, in OpenAI's Responses API and in Anthropic's API.
 *
 * @module
 */

/** An item of a response's output, or a block of a message. */
export interface Item {
  readonly type: string;
  readonly text?: string;
  readonly content?: readonly Item[];
  readonly [member: string]: unknown;
}

export interface WholeResponse {
  readonly output: readonly Item[];
  readonly [member: string]: unknown;
}

export interface WholeMessage {
  readonly content: readonly Item[];
  readonly usage: Readonly<Record<string, number>>;
  readonly [member: string]: unknown;
}

/** The pause lets a request end well before its stream does. */
export function eventStream(events: readonly string[]): Response {
  async function* paced(): AsyncGenerator<string> {
    for (const event of events) {
      yield `${event}\n\n`;
      await Bun.sleep(10);
    }
  }
  return new Response(paced(), { headers: { "content-type": "text/event-stream" } });
}

export function responseEvents(response: WholeResponse): Item[] {
  return [
    { type: "response.created", response: { ...response, status: "in_progress", output: [], usage: null } },
    ...response.output.flatMap(itemEvents),
    { type: "response.completed", response },
  ].map((event, sequence_number) => ({ ...event, sequence_number }));
}

function itemEvents(item: Item, output_index: number): Item[] {
  const [part] = item.content ?? [];
  const place = { item_id: item["id"], output_index };
  const inPart = { ...place, content_index: 0 };
  const contents =
    part === undefined
      ? [
          { type: "response.function_call_arguments.delta", ...place, delta: item["arguments"] },
          { type: "response.function_call_arguments.done", ...place, arguments: item["arguments"] },
        ]
      : [
          { type: "response.content_part.added", ...inPart, part: { ...part, text: "" } },
          { type: "response.output_text.delta", ...inPart, delta: part.text, logprobs: [] },
          { type: "response.output_text.done", ...inPart, text: part.text ?? "", logprobs: [] },
          { type: "response.content_part.done", ...inPart, part },
        ];
  const empty = {
    ...item,
    status: "in_progress",
    ...(part === undefined ? { arguments: "" } : { content: [] }),
  };
  return [
    { type: "response.output_item.added", output_index, item: empty },
    ...contents,
    { type: "response.output_item.done", output_index, item },
  ];
}

export function messageEvents(message: WholeMessage): Item[] {
  const { content, usage, stop_reason } = message;
  const start = { ...message, content: [], stop_reason: null, usage: { ...usage, output_tokens: 1 } };
  return [
    { type: "message_start", message: start },
    ...content.flatMap(blockEvents),
    { type: "message_delta", delta: { stop_reason, stop_sequence: null }, usage },
    { type: "message_stop" },
  ];
}

function blockEvents(block: Item, index: number): Item[] {
  const [empty, delta] =
    block.type === "text"
      ? [{ text: "" }, { type: "text_delta", text: block.text }]
      : [{ input: {} }, { type: "input_json_delta", partial_json: JSON.stringify(block["input"]) }];
  return [
    { type: "content_block_start", index, content_block: { ...block, ...empty } },
    { type: "content_block_delta", index, delta },
    { type: "content_block_stop", index },
  ];
}

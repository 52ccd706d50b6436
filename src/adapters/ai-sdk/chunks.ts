import { parseObject } from "../json.ts";

/** The JSON object of a server-sent event. */
export type ChunkEvent = Readonly<Record<string, unknown>>;

/** A piece of a stream as it is stored: the JSON object of a server-sent event, or any other text unchanged. */
export type Chunk = string | ChunkEvent;

/** The last event of every stream of the AI SDK. */
export const doneEvent = "data: [DONE]\n\n";

export function isStartEvent(chunk: Chunk): chunk is ChunkEvent {
  return typeof chunk !== "string" && chunk["type"] === "start";
}

export function textOf(chunk: Chunk): string {
  return typeof chunk === "string" ? chunk : `data: ${JSON.stringify(chunk)}\n\n`;
}

/** `textOf` gives exactly this text back. */
export function chunkOf(text: string): Chunk {
  if (!text.startsWith("data: {")) return text;
  const event = parseObject(text.slice("data: ".length));
  return event !== undefined && textOf(event) === text ? event : text;
}

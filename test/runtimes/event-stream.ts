import { lines } from "../support/lines.ts";
import { within } from "../support/until.ts";

/** A response of server-sent events, as a page reads it. */
export interface EventStream {
  /** Reads until the text of the answer contains `text`. */
  until(text: string): Promise<void>;
  /** Reads to the end, and returns the text of the answer. */
  whole(): Promise<string>;
  /** Closes the connection. */
  disconnect(): void;
}

/** Opens a stream of the SDK's events. Sends a GET, or with a body a POST. */
export function openEvents(url: string, body?: object): EventStream {
  return open(url, body, (data) => {
    const event = JSON.parse(data) as { type: string; delta: string };
    return event.type === "text-delta" ? event.delta : "";
  });
}

/** Opens the changes of a chat. Their JSON counts as the text. */
export function openChanges(url: string): EventStream {
  return open(url, undefined, (data) => data);
}

function open(url: string, body: object | undefined, textOf: (data: string) => string): EventStream {
  const left = new AbortController();
  const responding = fetch(url, { ...(body && jsonPost(body)), signal: left.signal });
  const events = eventsOf(responding);
  let answer = "";
  const read = async (text?: string): Promise<string> => {
    for (;;) {
      if (text !== undefined && answer.includes(text)) return answer;
      const { done, value } = await events.next();
      if (done === true && text === undefined) return answer;
      if (done === true) throw new Error(`${url} ended with "${answer}", before "${text}"`);
      answer += textOf(value);
    }
  };
  return {
    until: async (text) => void (await within(`${url} sends "${text}"`, read(text))),
    whole: async () => await within(`${url} ends`, read()),
    disconnect: () => left.abort(),
  };
}

export function jsonPost(body: unknown): RequestInit {
  return { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(body) };
}

async function* eventsOf(responding: Promise<Response>): AsyncGenerator<string, void> {
  const response = await responding;
  if (response.status !== 200 || response.body === null)
    throw new Error(`${response.url} answers ${response.status}: ${await response.text()}`);
  for await (const line of lines(response.body))
    if (line.startsWith("data: {")) yield line.slice("data: ".length);
}

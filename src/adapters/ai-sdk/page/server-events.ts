import { unreachable } from "./api.ts";

/** The routes send a keep-alive every 5 seconds, so a connection that is silent for this long is dead. */
const silenceMsMax = 20_000;

/** Yields the data of each server-sent event. Throws ChatRequestError if the connection breaks or falls silent. */
export async function* serverEventsOf(response: Response, signal: AbortSignal): AsyncGenerator<string, void> {
  const reader = response.body?.getReader();
  if (reader === undefined) return;
  const cancel = (): void => {
    reader.cancel().catch(() => {});
  };
  const decoder = new TextDecoder();
  signal.addEventListener("abort", cancel);
  try {
    for (let unfinished = ""; !signal.aborted;) {
      const timer = setTimeout(cancel, silenceMsMax);
      const { done, value } = await reader
        .read()
        .catch(unreachable)
        .finally(() => clearTimeout(timer));
      if (done) return;
      const lines = decoder.decode(value, { stream: true }).split("\n");
      lines[0] = unfinished + lines[0];
      unfinished = lines.pop() ?? "";
      for (const line of lines) if (line.startsWith("data:") && !signal.aborted) yield line.slice(5).trim();
    }
  } finally {
    signal.removeEventListener("abort", cancel);
    cancel();
  }
}

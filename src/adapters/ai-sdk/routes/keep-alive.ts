/** Below the idle limits of proxies and of Bun, and well below the silence after which the page reconnects. */
const keepAliveMs = 5000;

const encoder = new TextEncoder();

/** Adds a comment to a stream of whole server-sent events whenever it is silent. */
export function keptAlive(events: ReadableStream<Uint8Array>): ReadableStream<Uint8Array> {
  const reader = events.getReader();
  let timer: ReturnType<typeof setInterval> | undefined;
  return new ReadableStream({
    async pull(stream) {
      timer = setInterval(() => stream.enqueue(encoder.encode(":\n\n")), keepAliveMs);
      const { done, value } = await reader.read().finally(() => clearInterval(timer));
      if (done) stream.close();
      else stream.enqueue(value);
    },
    cancel(reason) {
      clearInterval(timer);
      return reader.cancel(reason);
    },
  });
}

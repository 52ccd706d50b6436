export interface CountingProxy extends AsyncDisposable {
  readonly url: string;
  /** The names of the calls so far. */
  readonly calls: readonly string[];
  /** The most requests that were open at once. */
  mostOpen(): number;
}

/** Starts a proxy that sees each request to a ledger. */
export function startCountingProxy(ledgerUrl: string): CountingProxy {
  const calls: string[] = [];
  let mostOpen = 0;
  const server = Bun.serve({
    hostname: "127.0.0.1",
    port: 0,
    idleTimeout: 0,
    maxRequestBodySize: 2 ** 30,
    async fetch(request, { pendingRequests }): Promise<Response> {
      const { pathname } = new URL(request.url);
      calls.push(pathname.slice(pathname.lastIndexOf("/") + 1));
      mostOpen = Math.max(mostOpen, pendingRequests);
      const { method, signal } = request;
      const headers = {
        "content-type": request.headers.get("content-type") ?? "",
        "accept-encoding": "identity",
      };
      const answer = await fetch(ledgerUrl + pathname, {
        method,
        headers,
        body: await request.bytes(),
        signal,
      });
      // The end of a watch is an abort, which is no failure here.
      const { readable, writable } = new TransformStream();
      answer.body?.pipeTo(writable, { preventAbort: true }).catch(() => {});
      return new Response(readable, answer);
    },
  });
  return {
    url: server.url.origin,
    calls,
    mostOpen: () => mostOpen,
    [Symbol.asyncDispose]: () => server.stop(true),
  };
}

// The settings and the HTTP server of an application. scripts/working-day/applications.ts starts it.

export const { name, modelUrl, ledgerUrls } = JSON.parse(process.argv[2]);

/** An outage of the day must end within this time, so no write is given up. */
export const retryMs = 180_000;

/** Returns a function that gives each of the values in turn, as a load balancer does. */
export function inTurn(values) {
  let turns = 0;
  return () => values[turns++ % values.length];
}

/** For each server, a client's options that prefer this server. */
export const connections = ledgerUrls.map((first) => ({
  url: [first, ...ledgerUrls.filter((url) => url !== first)],
  retryMs,
  onRetry: () => {},
}));

export function findOrder({ order }) {
  return `Order ${order} left the depot on Monday.`;
}

/** Prints the address. The process ends with its standard input, so it cannot outlive the day. */
export async function serve(handle, flush = () => Promise.resolve()) {
  const server = Bun.serve({
    hostname: "127.0.0.1",
    port: 0,
    idleTimeout: 0,
    async fetch(request) {
      if (new URL(request.url).pathname !== "/flush")
        return await handle(request, request.headers.get("x-user"));
      await flush();
      return new Response();
    },
    error: (error) => new Response(String(error), { status: 500 }),
  });
  console.log(server.url.origin);
  await Bun.stdin.text();
  process.exit(0);
}

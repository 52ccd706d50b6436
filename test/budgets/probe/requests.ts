/**
 * Drives the virtual clock from the HTTP listener. `/probe/advance?ms=N` lets time pass, and answers with the new time.
 *
 * @module
 */

import { intercept } from "./intercept.ts";
import { advance } from "./virtual-time.ts";

type Handler = (request: Request, server: unknown) => Response | Promise<Response>;

const requestMsMax = 120_000;

/** Requests run one at a time, and are answered when the server is idle again. So none races with the work of the one before. */
export function driveClockByRequests(): void {
  let last: Promise<unknown> = Promise.resolve();
  intercept<[{ fetch: Handler }]>(Bun, "serve", (proceed, [options]) => {
    const handle = options.fetch;
    options.fetch = (request, server) => {
      const response = last.then(() => answer(request, () => handle(request, server)));
      last = Promise.allSettled([response]);
      return response;
    };
    return proceed();
  });
}

async function answer(request: Request, handle: () => ReturnType<Handler>): Promise<Response> {
  const { pathname, searchParams } = new URL(request.url);
  if (pathname === "/probe/advance") {
    await advance(Number(searchParams.get("ms")));
    return Response.json(Date.now());
  }
  // Both bodies are buffered, so that the handler never waits for the network.
  await request.clone().arrayBuffer();
  const response = Promise.try(handle).then(
    async (streamed) => new Response(await streamed.bytes(), streamed),
  );
  let isAnswered = false;
  const onSettled = (): boolean => (isAnswered = true);
  response.then(onSettled, onSettled);
  await advance(requestMsMax, () => isAnswered);
  return await response;
}

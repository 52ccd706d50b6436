/**
 * Sends a snapshot as it is read, so its size does not matter.
 *
 * @module
 */

import type { MessageInitShape } from "@bufbuild/protobuf";
import { pause } from "../client/pause.ts";
import type { LoadStreamRequestSchema, LoadStreamResponse } from "../gen/converge/ledger/v1/ledger_pb.ts";
import { InputError } from "./errors.ts";
import { tellRateLimit } from "./notices.ts";
import type { Progress } from "./progress.ts";
import type { Session } from "./session.ts";
import { isCalledDirectly } from "./this-machine.ts";

type LoadRequest = MessageInitShape<typeof LoadStreamRequestSchema>;
type LoadRules = LoadRequest["options"] & object;

const chunkBytes = 256 * 1024;

export async function loadInChunks(
  { credentials, schemas, signal, url }: Session,
  options: LoadRules,
  source: AsyncIterable<Uint8Array>,
  progress?: Progress,
): Promise<LoadStreamResponse> {
  const [{ createClient }, { createConnectTransport }, { sendToken }] = await Promise.all([
    import("@connectrpc/connect"),
    import("@connectrpc/connect-node"),
    import("../client/token.ts"),
  ]);
  // The client of the other commands uses fetch, which cannot stream requests everywhere.
  const transport = createConnectTransport({
    baseUrl: url,
    httpVersion: "1.1",
    useBinaryFormat: true,
    // The global agent may have the proxy of the environment.
    nodeOptions: { ...credentials.tls(), ...(isCalledDirectly(url) && { agent: false }) },
    interceptors: [sendToken(credentials.token)],
  });
  const service = createClient(schemas.LedgerService, transport);
  return await service
    .loadStream(loadRequests(options, source, progress), { signal })
    .catch((error: unknown) => {
      throw error instanceof Error && error.cause instanceof InputError ? error.cause : error;
    });
}

/** Calls `load` again for as long as a rate limit refuses it. */
export async function untilWithinRate<Result>(
  session: Session,
  load: () => Promise<Result>,
): Promise<Result> {
  const tell = tellRateLimit(session);
  for (;;) {
    try {
      return await load();
    } catch (error) {
      const failure = session.readFailure(error);
      if (failure.reason !== "RATE_LIMITED") throw error;
      tell(failure);
      await pause(failure.retryAfterMs, session.signal);
    }
  }
}

async function* loadRequests(
  options: LoadRules,
  source: AsyncIterable<Uint8Array>,
  progress: Progress | undefined,
): AsyncGenerator<LoadRequest, void> {
  yield { options };
  for await (const bytes of source) {
    for (let start = 0; start < bytes.length; start += chunkBytes) {
      const chunk = bytes.subarray(start, start + chunkBytes);
      yield { chunk };
      await progress?.add(chunk.length);
    }
  }
}

/**
 * MCP over standard input and output. The SDK's own transport would end at a line that is too long, and drop the calls under way
 * when the input ends.
 *
 * @module
 */

import type { RequestId, Transport } from "@modelcontextprotocol/server";
import { serveStdio } from "@modelcontextprotocol/server/stdio";
import { limits } from "../../core/limits.ts";
import { cancelledBy, idOf, readMessage, replacementOf } from "./messages.ts";
import { createMcpServer, type McpParts } from "./server.ts";

/** How long calls may take after the input has ended. */
const lastAnswersMs = 10_000;
/** What is kept of the end of a line that is too long: its id may be there. */
const tailBytes = 1024;

/** Serves one host until its input ends. */
export async function serveLines(
  parts: Omit<McpParts, "stopping">,
  input: AsyncIterable<Uint8Array>,
  write: (line: string) => Promise<void>,
): Promise<void> {
  const stopping = new AbortController();
  const unanswered = new Set<RequestId | undefined>();
  let wake = (): void => {};
  const fewerThan = async (count: number): Promise<void> => {
    while (unanswered.size >= count) await new Promise<void>((resolve) => (wake = resolve));
  };
  const transport: Transport = {
    start: async () => {},
    close: async () => transport.onclose?.(),
    async send(message) {
      const text = JSON.stringify(message);
      try {
        await write(`${replacementOf(text, idOf(message)) ?? text}\n`);
      } finally {
        unanswered.delete(idOf(message));
        wake();
      }
    },
  };
  const served = serveStdio(() => createMcpServer({ ...parts, stopping: stopping.signal }), { transport });
  for await (const line of boundedLines(input)) {
    if (line.every((byte) => byte <= 0x20)) continue;
    const received = readMessage(line);
    if ("refusal" in received) {
      await write(`${received.refusal}\n`);
      continue;
    }
    const { message } = received;
    // A subscription is answered only when it ends.
    if ("id" in message && "method" in message && message.method !== "subscriptions/listen") {
      await fewerThan(limits.mcpStdioCallsMax);
      unanswered.add(message.id);
    }
    unanswered.delete(cancelledBy(message));
    transport.onmessage?.(message);
  }
  stopping.abort();
  await Promise.race([fewerThan(1), Bun.sleep(lastAnswersMs)]);
  await served.close();
}

/** Yields lines. One that is too long loses its middle, and is still too long. */
export async function* boundedLines(input: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const pieces: Uint8Array[] = [];
  let length = 0;
  let tail = Buffer.alloc(0);
  const add = (piece: Uint8Array): void => {
    if (length <= limits.mcpMessageBytesMax) pieces.push(piece);
    else tail = Buffer.concat([tail, piece.subarray(-tailBytes)]).subarray(-tailBytes);
    length += piece.length;
  };
  for await (let chunk of input) {
    for (let end = chunk.indexOf(0x0a); end >= 0; end = chunk.indexOf(0x0a)) {
      add(chunk.subarray(0, end));
      yield Buffer.concat([...pieces.splice(0), tail]);
      [chunk, length, tail] = [chunk.subarray(end + 1), 0, Buffer.alloc(0)];
    }
    add(chunk);
  }
  yield Buffer.concat([...pieces, tail]);
}

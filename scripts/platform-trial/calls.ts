/**
 * The trial's calls to a server. They use no package, so that the trial runs in a clone without an installation.
 *
 * @module
 */

import { connect, type IncomingHttpHeaders } from "node:http2";
import type { Server } from "./program.ts";

export interface Appended {
  readonly sequence: number;
  readonly payload: string;
}

/** Returns the body. Throws unless the status is 2xx. */
export async function fetchText(url: string, request: RequestInit = {}): Promise<string> {
  const response = await fetch(url, request);
  const body = await response.text();
  if (!response.ok) throw new Error(`${url} answered ${response.status}: ${body}`);
  return body;
}

export async function appendOverHttp(server: Server, context: string, payload: string): Promise<Appended> {
  const url = `${server.httpUrl}/v1/contexts/${context}/entries?key=facts`;
  const answer = await fetchText(url, { method: "POST", body: payload });
  return { sequence: (JSON.parse(answer) as { sequence: number }).sequence, payload };
}

/** Returns the bytes of the response. Throws unless the status is OK. Both texts must be shorter than 128 bytes. */
export async function appendOverGrpc(server: Server, context: string, payload: string): Promise<Buffer> {
  const message = Buffer.concat([shortField(1, context), shortField(2, "facts"), shortField(3, payload)]);
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(message.length, 1);
  const session = connect(server.grpcUrl);
  try {
    const stream = session.request({
      ":method": "POST",
      ":path": "/converge.context.v1.ContextService/Append",
      "content-type": "application/grpc",
      te: "trailers",
    });
    const chunks: Buffer[] = [];
    const headers: IncomingHttpHeaders = {};
    await new Promise((resolve, reject) => {
      session.on("error", reject);
      stream.on("error", reject);
      stream.on("response", (received) => Object.assign(headers, received));
      stream.on("trailers", (received) => Object.assign(headers, received));
      stream.on("data", (chunk: Buffer) => chunks.push(chunk));
      stream.on("close", resolve);
      stream.end(Buffer.concat([prefix, message]));
    });
    if (headers["grpc-status"] !== "0") throw new Error(`Append answered ${JSON.stringify(headers)}`);
    return Buffer.concat(chunks);
  } finally {
    session.destroy();
  }
}

/** Encodes a length-delimited protobuf field whose length fits in one byte. */
function shortField(number: number, text: string): Buffer {
  const bytes = Buffer.from(text);
  return Buffer.concat([Buffer.of((number << 3) | 2, bytes.length), bytes]);
}

import { existsSync, readFileSync } from "node:fs";
import { createRegistry, type DescMethod } from "@bufbuild/protobuf";
import type { Transport } from "@connectrpc/connect";
import {
  createConnectTransport,
  createGrpcTransport,
  createGrpcWebTransport,
  Http2SessionManager,
} from "@connectrpc/connect-node";
import { readFailure } from "../../src/client/failure.ts";
import { createLedgerClient, type LedgerClient } from "../../src/client/ledger-client.ts";
import { type ServerProcess, startServerProcess } from "../support/server-process.ts";
import { until } from "../support/until.ts";
import { file_google_rpc_error_details } from "../../src/gen/google/rpc/error_details_pb.ts";

export interface GuardedServer extends ServerProcess {
  readonly adminToken: string;
  readonly admin: LedgerClient;
  /** Every protocol of both listeners. Binary gRPC and Connect take the direct paths. */
  readonly ways: readonly (readonly [name: string, transport: Transport])[];
  issue(...scopes: string[]): Promise<string>;
}

/** Starts the executable with `--auth always`. */
export async function startGuarded(...flags: string[]): Promise<GuardedServer> {
  const server = await startServerProcess({ flags: ["--auth", "always", ...flags] });
  return withWays(server, await firstToken(server));
}

export function withWays(server: ServerProcess, adminToken: string): GuardedServer {
  const admin = clientOf(server, adminToken);
  const sessionManager = new Http2SessionManager(`http://${server.grpc}`);
  const json = {
    useBinaryFormat: false,
    jsonOptions: { registry: createRegistry(file_google_rpc_error_details) },
  };
  const grpc = { baseUrl: `http://${server.grpc}`, httpVersion: "2", sessionManager } as const;
  const http = { baseUrl: server.url, httpVersion: "1.1" } as const;
  return {
    ...server,
    adminToken,
    admin,
    ways: [
      ["gRPC", createGrpcTransport(grpc)],
      ["gRPC in JSON", createGrpcTransport({ ...grpc, ...json })],
      ["Connect on the gRPC port", createConnectTransport(grpc)],
      ["gRPC-Web on the gRPC port", createGrpcWebTransport(grpc)],
      ["Connect", createConnectTransport(http)],
      ["Connect in JSON, by GET", createConnectTransport({ ...http, ...json, useHttpGet: true })],
      ["gRPC-Web", createGrpcWebTransport(http)],
    ],
    issue: async (...scopes) => (await admin.access.issue("agent", scopes)).token,
    async [Symbol.asyncDispose]() {
      sessionManager.abort();
      await server[Symbol.asyncDispose]();
    },
  };
}

/** Returns the token in the data directory of a server, if it has one. */
export function savedTokens({ data }: Pick<ServerProcess, "data">): string[] {
  const path = `${data}/admin.token`;
  return existsSync(path) ? [readFileSync(path, "utf8").trim()] : [];
}

/** Waits until one of the servers of a ledger has saved its first token. */
export function firstToken(...servers: Pick<ServerProcess, "data">[]): Promise<string> {
  return until("the first token", () => servers.flatMap(savedTokens)[0]);
}

export function clientOf({ url }: ServerProcess, token = ""): LedgerClient {
  return createLedgerClient({ url, token, onRetry: () => {} });
}

export function bearer(token: string): Record<string, string> {
  return token === "" ? {} : { authorization: `Bearer ${token}` };
}

/** Signs in, and returns the value of the header `cookie`. */
export async function cookieFor({ url }: ServerProcess, token: string): Promise<string> {
  const { headers } = await fetch(`${url}/v1/session`, { method: "POST", headers: bearer(token) });
  return headers.get("set-cookie")?.split(";")[0] ?? "";
}

/** Returns the status of a read with a cookie, or of its sign-out. */
export async function statusWith(
  { url }: ServerProcess,
  cookie: string,
  method: "GET" | "DELETE" = "GET",
): Promise<number> {
  const path = method === "GET" ? "/v1/contexts" : "/v1/session";
  const answer = await fetch(url + path, { method, headers: { cookie } });
  await answer.body?.cancel();
  return answer.status;
}

export function idOf(token: string): string {
  return token.slice(4, 14);
}

/** Resolves with OK, or the reason of the failure. */
export function outcome(call: Promise<unknown>): Promise<string> {
  return call.then(
    () => "OK",
    (error: unknown) => readFailure(error).reason ?? String(error),
  );
}

/** Iterates over the answers to a call of any method. */
export async function* answers(
  transport: Transport,
  method: DescMethod,
  token: string,
  requests: readonly (object | Promise<object>)[],
  headers: Readonly<Record<string, string>> = {},
): AsyncGenerator<object> {
  const end = new AbortController();
  const call = [method as never, end.signal, undefined, { ...bearer(token), ...headers }] as const;
  async function* input(): AsyncGenerator<never> {
    for (const request of requests) yield (await request) as never;
  }
  try {
    if (method.methodKind === "unary") yield (await transport.unary(...call, requests[0] as never)).message;
    else yield* (await transport.stream(...call, input())).message;
  } finally {
    end.abort();
  }
}

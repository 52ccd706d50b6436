import { describe, expect, spyOn, test } from "bun:test";
import { createRegistry } from "@bufbuild/protobuf";
import { type Client, Code, createClient } from "@connectrpc/connect";
import { createConnectTransport, createGrpcWebTransport } from "@connectrpc/connect-web";
import { readFailure } from "../../src/client/failure.ts";
import { ContextService } from "../../src/gen/converge/context/v1/context_pb.ts";
import { type AppendManyResponse, LedgerService } from "../../src/gen/converge/ledger/v1/ledger_pb.ts";
import { file_google_rpc_error_details } from "../../src/gen/google/rpc/error_details_pb.ts";
import { type Listening, startListeners } from "../support/ledger-listeners.ts";

const jsonOptions = { registry: createRegistry(file_google_rpc_error_details) };
const urlOf = ({ httpPort }: Listening): string => `http://127.0.0.1:${httpPort}`;

async function resultsOf(responses: AsyncIterable<AppendManyResponse>) {
  const results = (await Array.fromAsync(responses)).flatMap((response) => response.results);
  return results.toSorted((a, b) => a.index - b.index);
}

describe.each([
  ["Connect", true, (baseUrl: string) => createConnectTransport({ baseUrl, useBinaryFormat: true })],
  ["Connect in JSON", false, (baseUrl: string) => createConnectTransport({ baseUrl, jsonOptions })],
  ["gRPC-Web", false, (baseUrl: string) => createGrpcWebTransport({ baseUrl })],
])("AppendMany over %s", (_, isDirect, transportTo) => {
  const clientOf = (server: Listening): Client<typeof LedgerService> =>
    createClient(LedgerService, transportTo(urlOf(server)));

  test("answers and counts each append as Append does", async () => {
    await using server = await startListeners();
    const keyed = { contextId: "c", key: "k", idempotencyKey: "once", payload: new Uint8Array(300) };
    const appends = [keyed, { contextId: "c" }, keyed, { contextId: "d", key: "k", proof: true }];
    const results = await resultsOf(clientOf(server).appendMany({ appends }));
    expect(server.general.calls).toBe(isDirect ? 0 : 1);
    const counted = server.calls.map(([operation, , code]) => `${operation} ${code}`).toSorted();
    expect(counted).toEqual([
      "Append INVALID_ARGUMENT",
      "Append OK",
      "Append OK",
      "Append OK",
      "AppendMany OK",
    ]);

    const again = await createClient(ContextService, transportTo(urlOf(server))).append(keyed);
    expect(results.map(({ index }) => index)).toEqual([0, 1, 2, 3]);
    expect(results[0]?.result.value).toEqual({ ...again, duplicate: false });
    expect(results[1]?.result).toMatchObject({ case: "error", value: { code: Code.InvalidArgument } });
    expect(results[2]?.result.value).toEqual(again);
    expect(results[3]?.result.value).toMatchObject({ proof: { treeSize: 1n } });
  });

  test("keeps the order of the appends to a context", async () => {
    await using server = await startListeners();
    const appends = Array.from({ length: 300 }, (__, at) => ({ contextId: `c${at % 3}`, key: "k" }));
    const results = await resultsOf(clientOf(server).appendMany({ appends }));
    expect(results.map(({ result }) => result.case === "appended" && result.value.entry?.sequence)).toEqual(
      appends.map((__, at) => BigInt(Math.floor(at / 3) + 1)),
    );
  });

  test("does not hold an answer back for an earlier append", async () => {
    await using server = await startListeners();
    const append = server.ledger.append.bind(server.ledger);
    const release = Promise.withResolvers<void>();
    spyOn(server.ledger, "append").mockImplementationOnce((...given) =>
      release.promise.then(() => append(...given)),
    );
    const appends = ["slow", "quick"].map((contextId) => ({ contextId, key: "k" }));
    const order: number[] = [];
    for await (const { results } of clientOf(server).appendMany({ appends })) {
      order.push(...results.map(({ index }) => index));
      release.resolve();
    }
    expect(order).toEqual([1, 0]);
  });

  test("takes no appends, and refuses too many or too large ones as a whole", async () => {
    await using server = await startListeners();
    const send = (appends: { contextId: string; key: string; payload?: Uint8Array }[]) =>
      resultsOf(clientOf(server).appendMany({ appends })).catch(
        (error: unknown) => readFailure(error).reason,
      );
    const small = { contextId: "c", key: "k" };
    expect(await send([])).toEqual([]);
    expect(await send([small, { ...small, payload: new Uint8Array(65_536) }])).toBe("MESSAGE_TOO_LARGE");
    expect(await send(Array.from({ length: 1025 }, () => small))).toBe("MESSAGE_TOO_MANY_PARTS");
    expect(server.calls.filter(([operation]) => operation === "Append")).toEqual([]);
  });
});

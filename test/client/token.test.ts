import { Code, ConnectError } from "@connectrpc/connect";
import { expect, test } from "bun:test";
import { createLedgerClient, readFailure, type Token } from "../../src/client/index.ts";
import { ContextService } from "../../src/gen/converge/context/v1/context_pb.ts";
import { fakeFetch } from "../support/fake-server.ts";

/** Each token is good for one entry of a watch; appends are denied. */
function clientWith(token: Token, timeoutMs = 60_000) {
  const seen: (string | null)[] = [];
  const fetch = fakeFetch((router) =>
    router.service(ContextService, {
      append(_, { requestHeader }) {
        seen.push(requestHeader.get("authorization"));
        throw new ConnectError("denied", Code.PermissionDenied);
      },
      async *watch(_, { requestHeader }) {
        const sent = requestHeader.get("authorization");
        const isNew = !seen.includes(sent);
        seen.push(sent);
        if (isNew) yield { entry: { sequence: BigInt(seen.length), contentHash: new Uint8Array(32) } };
        throw new ConnectError("expired", Code.Unauthenticated);
      },
    }),
  );
  const client = createLedgerClient({
    url: "127.0.0.1:1",
    fetch,
    token,
    timeoutMs,
    backoff: { firstMs: 1, maxMs: 1 },
  });
  return { client, seen, append: () => client.append("c", "k", "p").catch(readFailure) };
}

test.each<[Token, string | null]>([
  ["abc\r\n", "Bearer abc"],
  ["Bearer abc", "Bearer abc"],
  [() => Promise.resolve("abc"), "Bearer abc"],
  ["", null],
  [() => undefined, null],
])("the token %p is sent, and a refusal is not retried", async (token, header) => {
  const { append, seen } = clientWith(token);
  expect(await append()).toMatchObject({ code: "PERMISSION_DENIED", transient: false });
  expect(seen).toEqual([header]);
});

test("what cannot be a token is refused without being repeated", () => {
  expect(() => clientWith("secret\nmore")).toThrow(
    /^a token is one word of ASCII, and character 7 of this does not fit$/,
  );
});

test("a function that fails or hangs ends the call", async () => {
  expect(await clientWith(() => Promise.reject(new Error("logged out"))).append()).toMatchObject({
    code: "UNAUTHENTICATED",
    message: "the token function failed: logged out",
  });
  expect(await clientWith(() => new Promise(() => {}), 20).append()).toMatchObject({
    code: "DEADLINE_EXCEEDED",
  });
});

test("a watch continues while the function has new tokens", async () => {
  const tokens = ["a", "b"];
  const { client, seen } = clientWith(() => tokens.shift() ?? "c");
  const entries = client.entries("c");
  for (const sequence of [1n, 2n, 3n]) expect((await entries.next()).value.sequence).toBe(sequence);
  expect(await entries.next().catch(readFailure)).toMatchObject({ code: "UNAUTHENTICATED" });
  expect(seen).toHaveLength(4);
});

/** Chats that have grown whenever an erasure looks at them again. */

import { afterAll, expect, setDefaultTimeout, spyOn, test } from "bun:test";
import { createLedgerClient } from "../../src/client/index.ts";
import { ServerErasurePort } from "../../src/answers/erasure/server-port.ts";
import { send } from "../console/recorded-traces.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { patienceMs } from "../support/until.ts";
import { spanOf, traceContextOf, turnSpans } from "./customer-chats.ts";
import { entriesWith } from "./erasing.ts";
import { erasedBy } from "./erasure-events.ts";

setDefaultTimeout(4 * patienceMs);
const server = await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url));
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const client = createLedgerClient({ url });

/** Calls `write` before each look at the size of a context, until the context has been erased once. */
function growingUntilErased(contextId: string, write: () => Promise<unknown>): Disposable {
  const { prototype } = ServerErasurePort;
  const stateOf = Reflect.get(prototype, "stateOf");
  return spyOn(prototype, "stateOf").mockImplementation(async function (this: ServerErasurePort, id) {
    const [first] = id === contextId ? await Array.fromAsync(client.get(id, { limit: 1 })) : [];
    if (first !== undefined && first.erased === undefined) await write();
    return await stateOf.call(this, id);
  });
}

test("a stored chat is erased up to its head", async () => {
  const say = () =>
    client.append("chats/stream", "message", { role: "user", content: "streamword", user: "talker" });
  await say();
  using _ = growingUntilErased("chats/stream", say);
  expect(await erasedBy(client, { user: "talker" })).toMatchObject({ complete: true });
  expect(await entriesWith(client, "streamword")).toBe(0);
});

test("a traced chat loses its newest turns too", async () => {
  const talk = () => send(url, turnSpans({ service: "vet", session: "turns", texts: ["turnword", "Yes."] }));
  await talk();
  using _ = growingUntilErased("otel/vet/turns", talk);
  expect(await erasedBy(client, { conversationId: "otel/vet/turns" })).toMatchObject({ complete: true });
  expect(await entriesWith(client, "turnword")).toBe(0);
});

test("a running trace is erased up to its head", async () => {
  const spans = turnSpans({ service: "vet", session: "run", texts: ["runword", "Yes."] });
  await send(url, spans);
  const [, turn] = spans;
  const step = () => send(url, [spanOf("vet", { note: "runword" }, turn)]);
  using _ = growingUntilErased(traceContextOf(turn), step);
  await erasedBy(client, { conversationId: "otel/vet/run" });
  expect(await entriesWith(client, "runword")).toBe(0);
});

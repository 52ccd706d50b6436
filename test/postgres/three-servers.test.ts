/** Three servers take live chats with retention on, at 2 ms from the database, through a kill -9 and a synchronous switchover. */

import { describe, expect, test } from "bun:test";
import { protobufRequestOf } from "../../scripts/bench/rows/span-costs/protobuf.ts";
import { Hosts } from "../../scripts/postgres-trials/hosts.ts";
import { createLedgerClient } from "../../src/client/index.ts";
import type { JsonObject } from "../../src/core/json-values.ts";
import { post, stored } from "../adapters/otel/requests.ts";
import { type NodeProcess, startAlone } from "../cluster/catalog/node-processes.ts";
import { conversationIdOf, type LongChat, turnsOfChat } from "../conversations/long-chat.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { lacksPostgres } from "../support/postgres-server.ts";
import { until } from "../support/until.ts";
import { startDelayingProxy } from "./delaying-proxy.ts";
import { takeoverPatienceMs, untilInCatalog, untilShared } from "./sharing-servers.ts";

const distanceMs = 2;
const turnsPerStage = 3;
const stages = 3;
const liveChats: LongChat[] = Array.from({ length: 8 }, (_, at) => ({
  name: `live-${at}`,
  form: "json",
  turns: stages * turnsPerStage,
}));
const storedIds = Array.from({ length: 4 }, (_, at) => `chats/${at}`);
const keptIds = [...storedIds, ...liveChats.map(conversationIdOf)];

/** Clients that repeat each call, at the next server, until it is acknowledged. */
class Clients {
  readonly #servers: readonly NodeProcess[];
  #calls = 0;

  constructor(servers: readonly NodeProcess[]) {
    this.#servers = servers;
  }

  /** Each chat has its turns of a stage, and with the first come short chats that soon expire. `fault` comes after it. */
  async talk(stage: number, fault?: () => Promise<void>): Promise<void> {
    const turns = Array.from({ length: turnsPerStage }, (_, at) => stage * turnsPerStage + at);
    const [first = 0, ...others] = turns;
    const expiring = Array.from({ length: 6 }, (_, at): LongChat => ({
      name: `old-${stage}-${at}`,
      form: "json",
      turns: 2,
    }));
    await Promise.all([
      this.#takeTurn(first),
      ...expiring.map((chat) => this.#export([...turnsOfChat(chat)].flat())),
    ]);
    const goOn = async (): Promise<void> => {
      for (const turn of others) await this.#takeTurn(turn);
    };
    await Promise.all([goOn(), fault?.()]);
  }

  async #takeTurn(turn: number): Promise<void> {
    const message = { role: "user", content: `turn ${turn}` };
    await Promise.all([
      ...liveChats.map((chat) => this.#export([...turnsOfChat(chat)][turn] ?? [])),
      ...storedIds.map((id) =>
        this.#repeat(({ url }) =>
          createLedgerClient({ url, attemptsMax: 1 }).append(id, "message", message, {
            idempotencyKey: `${turn}`,
          }),
        ),
      ),
    ]);
  }

  #export(spans: JsonObject[]): Promise<unknown> {
    const headers = { "content-type": "application/x-protobuf" };
    return this.#repeat(async ({ url }) => {
      const answer = await post(`${url}/v1/traces`, protobufRequestOf(spans), headers);
      return (await answer.text()) === "" && answer.ok;
    });
  }

  #repeat(call: (server: NodeProcess) => Promise<unknown>): Promise<unknown> {
    const next = (): NodeProcess =>
      this.#servers[this.#calls++ % this.#servers.length] ?? expect.unreachable();
    return until("a call is acknowledged", () => call(next()), takeoverPatienceMs);
  }
}

/** Returns the list, once it has exactly the chats that retention keeps. */
function listOfKept({ client }: NodeProcess): Promise<unknown> {
  const ask = async (): Promise<unknown> => {
    const { conversations, gaps } = await client.conversations({ byId: true });
    expect([conversations.map(({ id }) => id), gaps]).toEqual([keptIds, []]);
    return conversations;
  };
  return until("only the live chats are left", ask, takeoverPatienceMs);
}

async function expectAllTurns({ client }: NodeProcess): Promise<void> {
  const said = Array.from({ length: stages * turnsPerStage }, (_, turn) => `turn ${turn}`);
  for (const id of storedIds) expect(await stored(client, id, "content")).toEqual(said);
  for (const chat of liveChats) {
    const traces = Map.groupBy([...turnsOfChat(chat)].flat(), ({ traceId }) => String(traceId));
    expect(new Set(await stored(client, conversationIdOf(chat), "traceId"))).toEqual(new Set(traces.keys()));
    for (const [traceId, spans] of traces)
      expect(await stored(client, `otel/traces/${traceId}`, "spanId")).toEqual(
        spans.map(({ spanId }) => spanId),
      );
  }
}

describe.skipIf(lacksPostgres)("three servers (needs postgresql)", () => {
  test(
    "lose nothing in a kill and a switchover, and their catalog equals a fresh reading",
    async () => {
      using folder = temporaryDirectory();
      await using hosts = await Hosts.start();
      const url = await hosts.primary.newDatabase();
      await hosts.addStandby();
      await hosts.makeSynchronous();
      using toPrimary = await startDelayingProxy(hosts.portOf(0) ?? 0, distanceMs);
      using toStandby = await startDelayingProxy(hosts.portOf(1) ?? 0, distanceMs);
      const store = url.replace(/:\d+/, `:${toPrimary.port},127.0.0.1:${toStandby.port}`);
      const flags = ["--store", store, "--key-file", `${folder.path}/key`];
      const retaining = [...flags, "--retain-conversations", "otel/garden/old-*=1s"];
      await using killed = await startAlone({ flags: retaining });
      await using second = await startAlone({ flags: retaining });
      await using third = await startAlone({ flags: retaining });
      await untilShared(hosts.primary, url, { servers: 3, jobs: 4 });
      const clients = new Clients([killed, second, third]);

      await clients.talk(0);
      await clients.talk(1, () => killed.kill());
      await clients.talk(2, async () => {
        await hosts.primary.stop("fast");
        await hosts.promote();
      });

      await untilInCatalog(hosts.primary, url, keptIds);
      const list = await listOfKept(second);
      await expectAllTurns(third);
      for (const server of [second, third]) {
        expect(server.stderr()).not.toMatch(/has lost commits/);
        await server.kill();
      }
      await using fresh = await startAlone({ flags: [...flags, "--index-generation", "1"] });
      expect(await listOfKept(fresh)).toEqual(list);
      await until("the list was that of a new catalog", () =>
        fresh.stderr().includes("the catalog is built again"),
      );
    },
    6 * takeoverPatienceMs,
  );
});

import { RedisClient } from "bun";
import { startRedis } from "../../peers/redis.ts";
import { manyCallers } from "../../rows/agents/load.ts";
import { contextId, readTemplates, redisCommand, xaddTemplates } from "../../rows/agents/templates.ts";
import type { Bench } from "../../run/bench.ts";
import { runChild } from "../../run/child.ts";
import { loads } from "../data.ts";
import { liveContext, type LiveWriter, type Store } from "./store.ts";

const countEntries =
  "local sum = 0 for _, key in ipairs(redis.call('KEYS', '*')) do sum = sum + redis.call('XLEN', key) end return sum";

export async function startRedisStore(bench: Bench): Promise<Store> {
  const redis = await startRedis(bench);
  const ask = (...words: string[]): Promise<string> =>
    runChild(["redis-cli", "-p", `${redis.port}`, ...words]);
  const read = redisCommand(["XREVRANGE", contextId, "+", "-", "COUNT", `${loads.newestEntries}`]);
  return {
    pid: redis.pid,
    port: redis.port,
    settings:
      "`appendfsync always`, without snapshots or log rewrites. `XADD` to one stream per context; it stores the idempotency key but does not check it.",
    concurrencies: [manyCallers],
    appends: (messages) => xaddTemplates(bench, messages),
    storedEntries: async () => Number(await ask("EVAL", countEntries, "0")),
    diskBytes: async () => Number(/^aof_current_size:(\d+)/m.exec(await ask("INFO", "persistence"))?.[1]),
    newestReads: () => readTemplates(bench, { transport: "redis" }, read),
    follow: (onEntry) => follow(`redis://127.0.0.1:${redis.port}`, onEntry),
    [Symbol.asyncDispose]: async () => await redis[Symbol.asyncDispose](),
  };
}

async function follow(url: string, onEntry: () => void): Promise<LiveWriter> {
  const [writer, reader] = [new RedisClient(url), new RedisClient(url)];
  type Entries = readonly (readonly [id: string, fields: unknown])[];
  const newest = (await reader.send("XREVRANGE", [liveContext, "+", "-", "COUNT", "1"])) as Entries;
  let isOpen = true;
  const following = (async () => {
    for (let after = newest[0]?.[0] ?? "0"; ;) {
      const read = ["BLOCK", "0", "STREAMS", liveContext, after];
      const streams = (await reader.send("XREAD", read)) as Record<string, Entries>;
      for (const [id] of streams[liveContext] ?? []) {
        after = id;
        onEntry();
      }
    }
  })().catch((error: unknown) => {
    if (isOpen) console.error(error);
  });
  return {
    append: (payload) => writer.send("XADD", [liveContext, "*", "message", payload]),
    [Symbol.asyncDispose]: async () => {
      isOpen = false;
      writer.close();
      reader.close();
      await following;
    },
  };
}

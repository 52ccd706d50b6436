import { startEtcd } from "../../peers/etcd.ts";
import { manyCallers } from "../../rows/agents/load.ts";
import { putTemplates } from "../../rows/agents/templates.ts";
import type { Bench } from "../../run/bench.ts";
import type { Store } from "./store.ts";

export async function startEtcdStore(bench: Bench): Promise<Store> {
  const etcd = await startEtcd(bench);
  return {
    pid: etcd.pid,
    port: etcd.port,
    settings:
      "One member, which always syncs its log. `Put` to one key per context, without an idempotency key; every revision is kept.",
    concurrencies: [manyCallers],
    appends: (messages) => putTemplates(bench, messages),
    // An empty etcd has revision 1.
    storedEntries: async () => (await etcd.revision()) - 1,
    diskBytes: async () => {
      const request = { method: "POST", keepalive: false, body: "{}" };
      const answer = await fetch(`http://127.0.0.1:${etcd.port}/v3/maintenance/status`, request);
      return Number(((await answer.json()) as { dbSize: string }).dbSize);
    },
    [Symbol.asyncDispose]: async () => await etcd[Symbol.asyncDispose](),
  };
}

import { freePort } from "../../../test/support/free-port.ts";
import { until } from "../../../test/support/until.ts";
import { type Bench, scratchDirectory } from "../run/bench.ts";
import { startChild } from "../run/child.ts";
import { envelope } from "../run/protocol.ts";
import { payload } from "../run/requests.ts";

export const etcdPut = "/etcdserverpb.KV/Put";

interface Etcd extends AsyncDisposable {
  /** Of the first member, like `port`. */
  readonly pid: number;
  readonly pids: readonly number[];
  readonly port: number;
  /** Grows by one with every Put. */
  revision(): Promise<number>;
}

/** Starts etcd with empty directories on the disk that our server uses. */
export async function startEtcd(bench: Bench, memberCount = 1): Promise<Etcd> {
  const stack = new AsyncDisposableStack();
  const data = stack.use(await scratchDirectory(bench, "etcd"));
  const urlOf = (port: number): string => `http://127.0.0.1:${port}`;
  const members = await Array.fromAsync({ length: memberCount }, async (_, index) => ({
    name: `bench-${index}`,
    port: await freePort(),
    peer: urlOf(await freePort()),
  }));
  const initialCluster = members.map(({ name, peer }) => `${name}=${peer}`).join();
  const pids = members.map(({ name, port, peer }) => {
    const child = startChild([
      ...["etcd", "--data-dir", `${data.path}/${name}`, "--name", name, "--log-level", "error"],
      // Its default of 2 GiB is full after a minute of large values.
      ...["--quota-backend-bytes", String(8 * 2 ** 30)],
      ...["--listen-client-urls", urlOf(port), "--advertise-client-urls", urlOf(port)],
      ...["--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer],
      ...["--initial-cluster", initialCluster],
    ]);
    return stack.use(child).pid;
  });
  const [pid = 0] = pids;
  const port = members[0]?.port ?? 0;
  const client = urlOf(port);
  const health = async (): Promise<boolean> =>
    (await Promise.all(members.map((member) => fetch(`${urlOf(member.port)}/health`)))).every(({ ok }) => ok);
  try {
    await until("etcd is healthy", health, 60_000);
  } catch (error) {
    await stack.disposeAsync();
    throw error;
  }
  return {
    pid,
    pids,
    port,
    revision: async () => {
      const answer = await fetch(`${client}/v3/kv/range`, {
        method: "POST",
        keepalive: false,
        body: JSON.stringify({ key: btoa("bench") }),
      });
      const { header } = (await answer.json()) as { header: { revision: string } };
      return Number(header.revision);
    },
    [Symbol.asyncDispose]: async () => await stack.disposeAsync(),
  };
}

/** A framed PutRequest: key is field 1, value field 2. The value has at most 16,383 bytes. */
export function putBody(name = "bench", value: Uint8Array = payload()): Uint8Array {
  const key = Buffer.from(name);
  const length = Buffer.of((value.length & 0x7f) | 0x80, value.length >> 7);
  return envelope(Buffer.concat([Buffer.of(0x0a, key.length), key, Buffer.of(0x12), length, value]));
}

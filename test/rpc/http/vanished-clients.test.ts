import { describe, expect, test } from "bun:test";
import { readFile } from "node:fs/promises";
import { SilentConnections, unconfirmed } from "../../../src/api/rpc/http/vanished-clients.ts";
import { startListeners } from "../../support/ledger-listeners.ts";
import { until } from "../../support/until.ts";

const port = 8080;
/** Lines of /proc/net/tcp and tcp6: resting, sending again, asked in vain for room, another port, asked for a sign of life. */
const table = `  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode
   0: 00000000:1F90 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 11 1 0 100 0 0 10 0
   1: 0107C90A:1F90 0207C90A:8EC6 01 00000000:00000000 00:00000000 00000000     0        0 12 2 0 20 4 27 12 -1
   2: 0107C90A:1F90 0207C90A:8EC0 01 0000000A:00000000 01:00000034 00000002     0        0 13 3 0 81 4 31 1 -1
   3: 0107C90A:1F90 0207C90A:8EC1 01 0000FFFF:00000000 04:00000034 00000000     0        3 14 3 0 81 4 31 1 -1
   4: 0107C90A:1F91 0207C90A:8EC2 01 0000000A:00000000 01:00000034 00000002     0        0 15 3 0 81 4 31 1 -1
   5: 0107C90A:1F90 0207C90A:8EC3 01 00000000:00000000 02:00000034 00000000     0        1 16 3 0 81 4 31 1 -1
   6: 0107C90A:1F90 0207C90A:8EC4 01 0000FFFF:00000000 04:00000034 00000000     0        0 17 3 0 81 4 31 1 -1
   7: 0000000000000000FFFF00000100007F:1F90 0000000000000000FFFF00000100007F:A242 01 00000001:00000000 01:00000034 00000001     0        0 18 3 0
   8: B80D0120000000000000000001000000:1F90 B80D0120000000000000000002000000:A243 01 00000001:00000000 01:00000034 00000001     0        0 19 3 0
`;

test("unconfirmed() finds the connections of a port whose bytes nobody confirms, with addresses as the runtime has them", () => {
  expect(unconfirmed(table, port)).toEqual([
    { address: "10.201.7.2", port: 0x8ec0, inode: "13" },
    { address: "10.201.7.2", port: 0x8ec1, inode: "14" },
    { address: "::ffff:127.0.0.1", port: 0xa242, inode: "18" },
    { address: "2001:db8::2", port: 0xa243, inode: "19" },
  ]);
});

describe("SilentConnections", () => {
  const stream = { address: "10.0.0.1", port: 1, inode: "1" };
  const call = { address: "10.0.0.1", port: 2, inode: "2" };
  const hasStream = (_: string, from: number): boolean => from === stream.port;

  test("gives up streams within seconds, and calls after minutes", () => {
    const silent = new SilentConnections();
    const gone = [0, 4000, 9000, 60_000, 130_000].map((nowMs) => [
      ...silent.gone([stream, call], hasStream, nowMs),
    ]);
    expect(gone).toEqual([[], [], ["1"], ["1"], ["1", "2"]]);
  });

  test("begins anew with a connection that was heard of", () => {
    const silent = new SilentConnections();
    silent.gone([stream], hasStream, 0);
    silent.gone([], hasStream, 6000);
    expect(silent.gone([stream], hasStream, 9000).size).toBe(0);
    expect(silent.gone([stream], hasStream, 12_000).size).toBe(0);
  });
});

test.skipIf(process.platform !== "linux")(
  "clients of the HTTP listener are asked for a sign of life",
  async () => {
    await using server = await startListeners();
    const local = server.httpPort.toString(16).toUpperCase().padStart(4, "0");
    const open = await fetch(`http://127.0.0.1:${server.httpPort}/v1/contexts/c/watch`);
    const withKeepalive = new RegExp(`: 0100007F:${local} [0-9A-F:]+ 01 [0-9A-F:]+ 02:`);
    // The table shows another timer until the client has confirmed the answer's first bytes.
    await until("the keepalive timer runs", async () =>
      withKeepalive.test(await readFile("/proc/self/net/tcp", "latin1")),
    );
    await open.body?.cancel();
  },
);

import { describe, expect, test } from "bun:test";
import { createSocket } from "node:dgram";
import { createServer } from "node:net";
import { networkInterfaces } from "node:os";
import { endpoint } from "./loopback.ts";
import {
  advertisedEndpoint,
  bindBoth,
  endpointOf,
  formatEndpoint,
  formatIp,
  isLoopback,
  isWildcard,
  type NetworkInterfaces,
  parseIp,
  reachesBound,
  resolveEndpoints,
} from "../../../src/cluster/membership/addresses.ts";
import { GossipCounts } from "../../../src/cluster/membership/cluster.ts";
import { TcpStreams } from "../../../src/cluster/membership/tcp-streams.ts";
import { UdpSocket } from "../../../src/cluster/membership/udp-socket.ts";
import type { Endpoint } from "../../../src/cluster/swim/endpoint.ts";
import { LedgerError } from "../../../src/core/errors.ts";
import { hex } from "../../../src/core/hex.ts";

function bytes(text: string): Uint8Array {
  const address = parseIp(text);
  if (address === undefined) throw new Error(`${text} is no address`);
  return address;
}

describe("parseIp() and formatIp()", () => {
  test.each([
    ["0.0.0.0", "00000000"],
    ["10.200.0.1", "0ac80001"],
    ["255.255.255.255", "ffffffff"],
    ["::", "00".repeat(16)],
    ["::1", `${"00".repeat(15)}01`],
    ["1::", `0001${"00".repeat(14)}`],
    ["fd00::2", "fd000000000000000000000000000002"],
    ["2001:db8::1:0:0:1", "20010db8000000000001000000000001"],
    ["2001:0:0:1::1", "20010000000000010000000000000001"],
    ["1:0:3:4:5:6:7:8", "00010000000300040005000600070008"],
    ["1:2:3:4:5:6:7:8", "00010002000300040005000600070008"],
    ["64:ff9b::c000:201", "0064ff9b0000000000000000c0000201"],
  ])("%s is %s and back", (text, expected) => {
    expect(hex(bytes(text))).toBe(expected);
    expect(formatIp(bytes(text))).toBe(text);
  });

  test.each([
    ["::ffff:10.200.0.1", "10.200.0.1"],
    ["::ffff:7f00:1", "127.0.0.1"],
    ["64:ff9b::192.0.2.1", "64:ff9b::c000:201"],
    ["2001:DB8:0:0:0:0:0:1", "2001:db8::1"],
    ["fe80::1%eth0", "fe80::1"],
  ])("%s is the same as %s", (text, other) => {
    expect(formatIp(bytes(text))).toBe(other);
  });

  test.each([
    "",
    "localhost",
    "1.2.3",
    "1.2.3.4.5",
    "256.1.1.1",
    "01.2.3.4x",
    "[::1]",
    ":::",
    "1::2::3",
    "::g",
  ])("%p is no address", (text) => {
    expect(parseIp(text)).toBeUndefined();
  });
});

test.each([
  ["0.0.0.0", true, false],
  ["::", true, false],
  ["127.0.0.1", false, true],
  ["127.255.3.4", false, true],
  ["::1", false, true],
  ["128.0.0.1", false, false],
  ["0.0.0.1", false, false],
  ["::2", false, false],
  ["100::1", false, false],
])("isWildcard() and isLoopback() of %s", (text, wildcard, loopback) => {
  expect([isWildcard(bytes(text)), isLoopback(bytes(text))]).toEqual([wildcard, loopback]);
});

test("formatEndpoint() puts IPv6 into brackets", () => {
  expect(formatEndpoint({ address: bytes("10.0.0.1"), port: 7946 })).toBe("10.0.0.1:7946");
  expect(formatEndpoint({ address: bytes("fd00::2"), port: 1 })).toBe("[fd00::2]:1");
});

test("endpointOf() takes an address only with its port", () => {
  expect(endpointOf("::ffff:127.0.0.1", 7)).toEqual({ address: Uint8Array.of(127, 0, 0, 1), port: 7 });
  expect(endpointOf(undefined, 7)).toBeUndefined();
  expect(endpointOf("127.0.0.1", undefined)).toBeUndefined();
  expect(endpointOf("somewhere", 7)).toBeUndefined();
});

async function resolved(host: string, found: readonly string[]): Promise<string[]> {
  return (await resolveEndpoints({ host, port: 7 }, async () => found)).map(formatEndpoint);
}

describe("resolveEndpoints()", () => {
  test("asks nobody about addresses", async () => {
    const never = async (): Promise<never> => await Promise.reject(new Error("asked"));
    expect((await resolveEndpoints({ host: "::ffff:10.0.0.1", port: 7 }, never)).map(formatEndpoint)).toEqual(
      ["10.0.0.1:7"],
    );
  });

  test("gives every address of a name once", async () => {
    expect(
      await resolved("ledger", ["10.0.0.1", "fd00::2", "10.0.0.2", "10.0.0.1", "::ffff:10.0.0.2", "rubbish"]),
    ).toEqual(["10.0.0.1:7", "[fd00::2]:7", "10.0.0.2:7"]);
  });

  test("finds localhost with the resolver of this machine", async () => {
    const found = (await resolveEndpoints({ host: "localhost", port: 7 })).map(formatEndpoint);
    expect(found.filter((text) => text !== "127.0.0.1:7" && text !== "[::1]:7")).toEqual([]);
    expect(found).not.toEqual([]);
  });

  const unknown = expect.objectContaining({
    constructor: LedgerError,
    code: "UNAVAILABLE",
    message: expect.stringContaining('"ledger.invalid"'),
    facts: expect.objectContaining({ reason: "JOIN_ADDRESS_UNKNOWN", value: "ledger.invalid" }),
  });

  test("says that a name is not known", async () => {
    await expect(resolved("ledger.invalid", [])).rejects.toEqual(unknown);
    await expect(
      resolveEndpoints({ host: "ledger.invalid", port: 7 }, async () => [], " of --gossip"),
    ).rejects.toThrow('Cannot find the host "ledger.invalid" of --gossip: it has no address');
    await expect(
      resolveEndpoints(
        { host: "ledger.invalid", port: 7 },
        async () => await Promise.reject(new Error("ENOTFOUND")),
      ),
    ).rejects.toEqual(unknown);
  });

  test("asks the resolver of this machine, which knows no .invalid", async () => {
    // https://www.rfc-editor.org/rfc/rfc6761#section-6.4
    await expect(resolveEndpoints({ host: "ledger.invalid", port: 7 })).rejects.toEqual(unknown);
  }, 60_000);
});

function networks(...addresses: string[]): NetworkInterfaces {
  return {
    lo: [{ address: "127.0.0.1" }, { address: "::1" }],
    eth0: addresses.map((address) => ({ address })),
  };
}

function told(bound: Endpoint, given: Endpoint | undefined, interfaces: NetworkInterfaces): string {
  return formatEndpoint(advertisedEndpoint({ given, bound, interfaces }));
}

describe("advertisedEndpoint()", () => {
  const everywhere = endpoint("0.0.0.0", 7946);
  const everywhere6 = endpoint("::", 7946);

  test.each([
    ["what is given", endpoint("127.0.0.1", 7946), endpoint("203.0.113.5", 17_946), [], "203.0.113.5:17946"],
    ["what is given, with the port that is bound", everywhere, endpoint("fd00::9", 0), [], "[fd00::9]:7946"],
    ["what is bound", endpoint("127.0.0.2", 7946), undefined, ["10.0.0.1"], "127.0.0.2:7946"],
    ["a public address that is bound", endpoint("203.0.113.5", 1), undefined, [], "203.0.113.5:1"],
    ["10/8", everywhere, undefined, ["203.0.113.5", "10.1.2.3", "10.1.2.4"], "10.1.2.3:7946"],
    ["172.16/12", everywhere, undefined, ["172.32.0.1", "172.15.0.1", "172.31.255.1"], "172.31.255.1:7946"],
    ["192.168/16", everywhere, undefined, ["192.169.0.1", "192.168.7.1"], "192.168.7.1:7946"],
    ["100.64/10", everywhere, undefined, ["100.128.0.1", "100.63.0.1", "100.64.0.1"], "100.64.0.1:7946"],
    ["IPv4 before IPv6", everywhere6, undefined, ["fd00::1", "10.0.0.1"], "10.0.0.1:7946"],
    [
      "IPv6 if there is no IPv4",
      everywhere6,
      undefined,
      ["fe80::1", "2001:db8::1", "fd00::1"],
      "[fd00::1]:7946",
    ],
  ])("tells %s", (_, bound, given, addresses, expected) => {
    expect(told(bound, given, networks(...addresses))).toBe(expected);
  });

  test.each([
    ["no address but loopback", everywhere, undefined, [], "GOSSIP_ADVERTISE_MISSING"],
    ["no private address", everywhere, undefined, ["203.0.113.5"], "GOSSIP_ADVERTISE_MISSING"],
    [
      "no private IPv4 address for an IPv4 socket",
      everywhere,
      undefined,
      ["fd00::1"],
      "GOSSIP_ADVERTISE_MISSING",
    ],
    ["every address as the one to tell", everywhere, endpoint("0.0.0.0", 1), [], "GOSSIP_ADVERTISE_INVALID"],
  ])("refuses %s", (_, bound, given, addresses, reason) => {
    expect(() => told(bound, given, networks(...addresses))).toThrow(
      expect.objectContaining({
        constructor: LedgerError,
        message: expect.stringContaining("--gossip-advertise"),
        facts: expect.objectContaining({ reason, remedy: expect.any(String) }),
      }),
    );
  });
});

test.each([
  ["127.0.0.1", 1, "127.0.0.1", 1, true],
  ["127.0.0.1", 1, "127.0.0.1", 2, false],
  ["127.0.0.1", 1, "127.0.0.2", 1, false],
  ["10.0.0.9", 1, "0.0.0.0", 1, true],
  ["127.8.8.8", 1, "0.0.0.0", 1, true],
  ["10.0.0.8", 1, "0.0.0.0", 1, false],
  ["10.0.0.9", 2, "0.0.0.0", 1, false],
  ["::1", 1, "::", 1, true],
  ["127.0.1.1", 1, "10.0.0.9", 1, true],
  ["127.0.1.1", 2, "10.0.0.9", 1, false],
  ["127.0.0.2", 1, "127.0.0.1", 1, false],
])(
  "reachesBound(): %s port %i at a node bound to %s port %i: %p",
  (host, port, boundHost, boundPort, expected) => {
    const interfaces = networks("10.0.0.9");
    expect(reachesBound(endpoint(host, port), { bound: endpoint(boundHost, boundPort), interfaces })).toBe(
      expected,
    );
  },
);

test("advertisedEndpoint() and reachesBound() take what the system tells", () => {
  const interfaces = networkInterfaces();
  const bound = endpoint("127.0.0.1", 7946);
  expect(told(bound, undefined, interfaces)).toBe("127.0.0.1:7946");
  expect(reachesBound(endpoint("127.0.0.1", 7946), { bound: endpoint("0.0.0.0", 7946), interfaces })).toBe(
    true,
  );
});

const ignore = (): void => undefined;

async function bind(local: Endpoint): Promise<{ port: number; close(): Promise<void> }> {
  const counters = new GossipCounts();
  const events = { onOpened: ignore, onData: ignore, onEnded: ignore };
  const { udp, tcp } = await bindBoth(
    local,
    (at) => UdpSocket.open({ local: at, counters, onPacket: ignore, onDied: ignore }),
    (at) =>
      TcpStreams.open({ local: at, timeoutMs: 1, after: () => ignore, counters, events, onDied: ignore }),
  );
  expect(udp.port).toBe(tcp.port);
  return {
    port: udp.port,
    close: async () => {
      await Promise.all([udp.close(), tcp.stop()]);
    },
  };
}

function refusal(reason: string, pattern: RegExp): unknown {
  return expect.objectContaining({
    constructor: LedgerError,
    code: "FAILED_PRECONDITION",
    message: expect.stringMatching(pattern),
    facts: expect.objectContaining({
      reason,
      value: expect.any(String),
      remedy: expect.stringContaining("--gossip"),
    }),
  });
}

describe("bindBoth()", () => {
  test("finds one port for both, and frees it", async () => {
    const bound = await bind(endpoint("127.0.0.1", 0));
    await bound.close();
    const again = await bind(endpoint("127.0.0.1", bound.port));
    expect(again.port).toBe(bound.port);
    await again.close();
  });

  test("says that TCP is in use", async () => {
    const server = createServer();
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const { port } = server.address() as { port: number };
    await expect(bind(endpoint("127.0.0.1", port))).rejects.toEqual(
      refusal("GOSSIP_ADDRESS_IN_USE", new RegExp(`--gossip 127\\.0\\.0\\.1:${port} for TCP: it is in use`)),
    );
    server.close();
  });

  test("says that UDP is in use, and leaves TCP free", async () => {
    // A port that is free for UDP may belong to a TCP connection.
    const free = await bind(endpoint("127.0.0.1", 0));
    const { port } = free;
    await free.close();
    const socket = createSocket("udp4");
    await new Promise<void>((resolve) => socket.bind(port, "127.0.0.1", resolve));
    await expect(bind(endpoint("127.0.0.1", port))).rejects.toEqual(
      refusal("GOSSIP_ADDRESS_IN_USE", new RegExp(`--gossip 127\\.0\\.0\\.1:${port} for UDP: it is in use`)),
    );
    await new Promise<void>((resolve) => socket.close(resolve));
    await (await bind(endpoint("127.0.0.1", port))).close();
  });

  test("says that an address is not of this machine", async () => {
    await expect(bind(endpoint("203.0.113.9", 0))).rejects.toEqual(
      refusal("GOSSIP_ADDRESS_UNUSABLE", /--gossip 203\.0\.113\.9:0 for TCP: .*EADDRNOTAVAIL/),
    );
  });

  const taken = Object.assign(new Error("bind EADDRINUSE"), { code: "EADDRINUSE" });

  test("goes on to the next port if one is free for one of them only", async () => {
    const closed: number[] = [];
    let last = 100;
    const { udp, tcp } = await bindBoth(
      endpoint("127.0.0.1", 0),
      async ({ port }) => {
        if (port < 105) throw taken;
        return { port };
      },
      async () => {
        const port = (last += 1);
        return { port, stop: async () => void closed.push(port) };
      },
    );
    expect([udp.port, tcp.port, closed]).toEqual([105, 105, [101, 102, 103, 104]]);
  });

  test("gives up in the end, with nothing open", async () => {
    let open = 0;
    const binding = bindBoth(
      endpoint("127.0.0.1", 0),
      async () => await Promise.reject<{ port: number }>(taken),
      async () => ({ port: (open += 1), stop: async () => void (open -= 1) }),
    );
    await expect(binding).rejects.toEqual(refusal("GOSSIP_ADDRESS_IN_USE", /for UDP/));
    expect(open).toBe(0);
  });
});

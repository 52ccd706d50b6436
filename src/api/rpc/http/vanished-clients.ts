/**
 * Clients that went without a word: a broken network, a machine without power. TCP asks after those that have been silent.
 * While something is on its way to a client it does not, and tries for a quarter of an hour; so connections with bytes that
 * nobody confirms are looked for in the system's table. A client that is there and does not read confirms what it is asked,
 * and is left alone.
 *
 * @module
 */

import { readFile } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { libc } from "../../../system/libc.ts";
import type { RecordCut } from "../connection-cuts.ts";
import { addressText, shutDown, sockets } from "../linux-sockets.ts";

/** TCP asks after a silent peer at first after `idleS`, then each `intervalS`, `probes` times in vain: it is given up after 25 s. */
const keepAlive = { idleS: 10, intervalS: 5, probes: 3 };

const lookMs = 2000;
/** Streams are resumed where they ended, so their clients are given up soon: a heartbeat later. */
const streamSilenceMs = 8000;
/** A call would have to be made again; its client may be a laptop that sleeps for a moment. */
export const callSilenceMs = 120_000;
/** Looking takes at most this part of the time. */
const lookShare = 1 / 50;

interface VanishedClientsParts {
  readonly port: number;
  /** Tells if there is a reason to look. */
  readonly isBusy: () => boolean;
  /** Tells if a client has a stream on the connection that it has from this address and port. */
  readonly hasStream: (address: string, port: number) => boolean;
  readonly recordCut: RecordCut;
}

/** Cuts the connections of vanished clients, until the returned function is called. */
export function cutVanishedClients({
  port: localPort,
  isBusy,
  hasStream,
  recordCut,
}: VanishedClientsParts): () => void {
  const silent = new SilentConnections();
  let isStopped = false;
  const look = async (): Promise<void> => {
    const tables = ["/proc/self/net/tcp", "/proc/self/net/tcp6"];
    const texts = await Promise.all(tables.map((path) => readFile(path, "latin1").catch(() => "")));
    const connections = texts.flatMap((text) => unconfirmed(text, localPort));
    const gone = silent.gone(connections, hasStream, performance.now());
    const cut = gone.size > 0 ? cutConnections(gone) : gone;
    for (const { inode, address, port } of connections)
      if (cut.has(inode)) recordCut("unreachable", address, port);
  };
  const run = async (): Promise<void> => {
    for (let tookMs = 0; ;) {
      await sleep(Math.max(lookMs, tookMs / lookShare), undefined, { ref: false });
      if (isStopped) return;
      const startMs = performance.now();
      if (isBusy()) await look();
      tookMs = performance.now() - startMs;
    }
  };
  if (process.platform === "linux") run().catch(reportError);
  return () => (isStopped = true);
}

/** Knows how long connections have been silent, from one look at them to the next. */
export class SilentConnections {
  /** Since when, by the inodes of their sockets. */
  #sinceMs = new Map<string, number>();

  /** Takes all connections that are silent now; returns the inodes of those that have been for too long. */
  gone(
    connections: readonly Connection[],
    hasStream: VanishedClientsParts["hasStream"],
    nowMs: number,
  ): ReadonlySet<string> {
    const before = this.#sinceMs;
    this.#sinceMs = new Map(connections.map(({ inode }) => [inode, before.get(inode) ?? nowMs]));
    const gone = connections.filter(({ inode, address, port }) => {
      const silentMs = nowMs - (before.get(inode) ?? nowMs);
      return silentMs >= (hasStream(address, port) ? streamSilenceMs : callSilenceMs);
    });
    return new Set(gone.map(({ inode }) => inode));
  }
}

/** A connection on which bytes were sent again, or room was asked for, without an answer. */
interface Connection {
  readonly address: string;
  readonly port: number;
  readonly inode: string;
}

/** Finds the unconfirmed connections of a local port. [The table](https://docs.kernel.org/networking/proc_net_tcp.html) */
export function unconfirmed(table: string, localPort: number): Connection[] {
  const port = localPort.toString(16).toUpperCase().padStart(4, "0");
  // Established; the timer for sending again, or for asking a full client for room, runs; how often it has in vain.
  const line = new RegExp(
    `: [0-9A-F]+:${port} ([0-9A-F]+):([0-9A-F]{4}) 01 [0-9A-F:]+ 0[14]:[0-9A-F]+ ([0-9A-F]{8}) +\\d+ +(\\d+) (\\d+) `,
    "g",
  );
  return [...table.matchAll(line)]
    .filter(([, , , again = "", asked]) => Number.parseInt(again, 16) > 0 || Number(asked) > 0)
    .map(([, address = "", remote = "", , , inode = ""]) => ({
      // The table has it in words of 4 bytes in the order of the machine.
      address: addressText(Buffer.from(address, "hex").swap32()),
      port: Number.parseInt(remote, 16),
      inode,
    }));
}

/** [socket(7)](https://man7.org/linux/man-pages/man7/socket.7.html), [tcp(7)](https://man7.org/linux/man-pages/man7/tcp.7.html) */
const [solSocket, soKeepalive, ipprotoTcp, tcpKeepidle, tcpKeepintvl, tcpKeepcnt] = [1, 9, 6, 4, 5, 6];

/**
 * Returns what `open` returns, and keeps the connections alive that come in on the sockets it has opened: they take over
 * the options of the socket that listens. Sockets that another thread opens meanwhile get them too.
 */
export function withKeepAlive<T>(open: () => T, { idleS, intervalS, probes } = keepAlive): T {
  const system = libc();
  if (system === undefined) return open();
  const before = sockets();
  const opened = open();
  const options = [
    [solSocket, soKeepalive, 1],
    [ipprotoTcp, tcpKeepidle, idleS],
    [ipprotoTcp, tcpKeepintvl, intervalS],
    [ipprotoTcp, tcpKeepcnt, probes],
  ] as const;
  for (const [inode, descriptor] of sockets()) {
    if (before.has(inode)) continue;
    for (const [level, name, value] of options)
      system.setsockopt(descriptor, level, name, Int32Array.of(value), Int32Array.BYTES_PER_ELEMENT);
  }
  return opened;
}

/** Ends the connections whose sockets have these inodes, and returns those that it has found; their users see that the peers are gone. */
function cutConnections(inodes: ReadonlySet<string>): ReadonlySet<string> {
  const cut = new Set<string>();
  for (const [inode, descriptor] of sockets()) if (inodes.has(inode) && shutDown(descriptor)) cut.add(inode);
  return cut;
}

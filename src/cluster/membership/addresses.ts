import { lookup as systemLookup } from "node:dns/promises";
import { isIPv4, isIPv6 } from "node:net";
import type { NetworkInterfaceInfo } from "node:os";
import { createSystemClock } from "../../system/system-clock.ts";
import { within } from "../../system/tasks/within.ts";
import { type Endpoint, normalAddress, sameEndpoint } from "../swim/endpoint.ts";
import { assert } from "../../core/assert.ts";
import { asError, errorCode, LedgerError, quote, systemErrorText } from "../../core/errors.ts";
import type { PeerAddress } from "../../core/peer-address.ts";
import { refused } from "../../core/reasons.ts";

/** Returns the bytes of an IP address, an IPv4 address always as 4 of them; undefined if `text` is none. Zones are dropped. */
export function parseIp(text: string): Uint8Array | undefined {
  if (isIPv4(text)) return Uint8Array.from(text.split("."), Number);
  const percent = text.indexOf("%");
  const bare = percent < 0 ? text : text.slice(0, percent);
  return isIPv6(bare) ? normalAddress(ipv6Bytes(bare)) : undefined;
}

/** Returns 4 or 16 bytes as text, IPv6 in the shortest form. [RFC 5952](https://www.rfc-editor.org/rfc/rfc5952#section-4) */
export function formatIp(address: Uint8Array): string {
  if (address.length === 4) return address.join(".");
  assert(address.length === 16, "an address has 4 or 16 bytes");
  const groups = address.toHex().match(/.{4}/g) ?? [];
  // A host in a URL is written so.
  return new URL(`http://[${groups.join(":")}]`).hostname.slice(1, -1);
}

/** Tells if an address stands for all addresses of its kind. */
export function isWildcard(address: Uint8Array): boolean {
  return address.every((byte) => byte === 0);
}

/** Tells if an address reaches this machine only. */
export function isLoopback(address: Uint8Array): boolean {
  if (address.length === 4) return address[0] === 127;
  return address.every((byte, index) => byte === (index === 15 ? 1 : 0));
}

/** `text` is an IPv6 address without a zone. */
function ipv6Bytes(text: string): Uint8Array {
  const [before = "", after] = text.split("::");
  const head = partBytes(before);
  const tail = after === undefined ? [] : partBytes(after);
  const zeros = Array.from({ length: 16 - head.length - tail.length }, () => 0);
  return Uint8Array.from([...head, ...zeros, ...tail]);
}

function partBytes(part: string): number[] {
  if (part === "") return [];
  return part.split(":").flatMap((group) => {
    if (group.includes(".")) return group.split(".").map(Number);
    const value = Number.parseInt(group, 16);
    return [value >> 8, value & 0xff];
  });
}

/** Returns `HOST:PORT`, an IPv6 address in brackets. */
export function formatEndpoint({ address, port }: Endpoint): string {
  return address.length === 4 ? `${formatIp(address)}:${port}` : `[${formatIp(address)}]:${port}`;
}

/** Returns the endpoint of an address that the system tells as text; undefined if it is no IP address. */
export function endpointOf(address: string | undefined, port: number | undefined): Endpoint | undefined {
  if (address === undefined || port === undefined) return undefined;
  const bytes = parseIp(address);
  return bytes === undefined ? undefined : { address: bytes, port };
}

/** Returns the address to connect from: others see a node that listens on one address come from there. */
export function localAddressFor(to: Endpoint, local: Endpoint): string | undefined {
  const isOne = !isWildcard(local.address) && local.address.length === to.address.length;
  return isOne ? formatIp(local.address) : undefined;
}

/** Returns the addresses of a name as text. */
export type Lookup = (host: string) => Promise<readonly string[]>;

/** Asks the system: its hosts file, its resolver. */
export const lookupAddresses: Lookup = async (host) => {
  const found = await systemLookup(host, { all: true });
  return found.map(({ address }) => address);
};

const lookupMsMax = 5000;

/**
 * Returns every endpoint that an address stands for, each once. Rejects with LedgerError JOIN_ADDRESS_UNKNOWN if its name
 * is not known, or its resolver does not answer in 5 s; `ofWhat` says in it where the name comes from.
 */
export async function resolveEndpoints(
  { host, port }: PeerAddress,
  lookup: Lookup = lookupAddresses,
  ofWhat = "",
): Promise<readonly Endpoint[]> {
  const literal = parseIp(host);
  if (literal !== undefined) return [{ address: literal, port }];
  const late = (): Promise<never> => Promise.reject(new Error(`no answer in ${lookupMsMax} ms`));
  const texts = await within(createSystemClock(), lookupMsMax, lookup(host), late).catch((error: unknown) => {
    throw unknown(host, ofWhat, asError(error).message, error);
  });
  const found = new Map<string, Endpoint>();
  for (const text of texts) {
    const address = parseIp(text);
    if (address !== undefined) found.set(formatEndpoint({ address, port }), { address, port });
  }
  if (found.size === 0) throw unknown(host, ofWhat, "it has no address");
  return [...found.values()];
}

function unknown(host: string, ofWhat: string, why: string, cause?: unknown): LedgerError {
  const facts = {
    reason: "JOIN_ADDRESS_UNKNOWN",
    value: host,
    remedy: "check the name and the resolver of this machine, or write an IP address",
  };
  const text = `Cannot find the host ${quote(host)}${ofWhat}: ${why}`;
  return new LedgerError("UNAVAILABLE", text, facts, { cause });
}

/** The networks of a machine by name, as `os.networkInterfaces()` tells them. */
export type NetworkInterfaces = Readonly<
  Record<string, readonly Pick<NetworkInterfaceInfo, "address">[] | undefined>
>;

interface AdvertiseOptions {
  /** What the operator wants others to be told; port 0 stands for the port that is bound. */
  readonly given: Endpoint | undefined;
  readonly bound: Endpoint;
  readonly interfaces: NetworkInterfaces;
}

/**
 * Returns where others are told to reach this node: where the operator says, else where it listens, else, if it listens
 * everywhere, its first private address, as [memberlist](https://github.com/hashicorp/memberlist/blob/master/config.go)
 * does. Throws LedgerError if there is none.
 */
export function advertisedEndpoint({ given, bound, interfaces }: AdvertiseOptions): Endpoint {
  if (given !== undefined) {
    if (isWildcard(given.address)) throw unreachable(given);
    return given.port === 0 ? { ...given, port: bound.port } : given;
  }
  if (!isWildcard(bound.address)) return bound;
  const address = firstPrivate(interfaces, bound.address.length === 16);
  if (address === undefined) throw noneFound(bound);
  return { address, port: bound.port };
}

/**
 * Tells if `endpoint` is where this node listens, also if it listens everywhere. To a node that others reach loopback is itself:
 * many a machine has its own name stand for 127.0.1.1, where nobody listens.
 */
export function reachesBound(
  endpoint: Endpoint,
  { bound, interfaces }: Pick<AdvertiseOptions, "bound" | "interfaces">,
): boolean {
  if (endpoint.port !== bound.port) return false;
  if (isLoopback(endpoint.address) && !isLoopback(bound.address)) return true;
  if (!isWildcard(bound.address)) return sameEndpoint(endpoint, bound);
  const isHere = (address: Uint8Array): boolean => sameEndpoint({ ...bound, address }, endpoint);
  return addressesOf(interfaces).some(isHere);
}

/** IPv4 before IPv6, as every member can reach the former. */
function firstPrivate(interfaces: NetworkInterfaces, mayBeIpv6: boolean): Uint8Array | undefined {
  const found = addressesOf(interfaces).filter((address) => !isLoopback(address) && isPrivate(address));
  const ipv4 = found.find(({ length }) => length === 4);
  return ipv4 ?? (mayBeIpv6 ? found[0] : undefined);
}

function addressesOf(interfaces: NetworkInterfaces): readonly Uint8Array[] {
  return Object.values(interfaces).flatMap((list) =>
    (list ?? []).flatMap(({ address }) => parseIp(address) ?? []),
  );
}

/** [RFC 1918](https://www.rfc-editor.org/rfc/rfc1918), [RFC 6598](https://www.rfc-editor.org/rfc/rfc6598), [RFC 4193](https://www.rfc-editor.org/rfc/rfc4193) */
function isPrivate(address: Uint8Array): boolean {
  const [first = 0, second = 0] = address;
  if (address.length === 16) return (first & 0xfe) === 0xfc;
  if (first === 172) return second >= 16 && second < 32;
  if (first === 100) return second >= 64 && second < 128;
  return first === 10 || (first === 192 && second === 168);
}

function unreachable(given: Endpoint): LedgerError {
  const value = formatEndpoint(given);
  return refused("GOSSIP_ADVERTISE_INVALID", `Cannot tell others --gossip-advertise ${value}`, { value });
}

function noneFound(bound: Endpoint): LedgerError {
  const value = formatEndpoint(bound);
  const text = `Cannot choose an address to tell others: --gossip ${value} is every address of this machine, none of which is private`;
  return refused("GOSSIP_ADVERTISE_MISSING", text, { value });
}

/** Free ports of one kind that are tried for the other. */
const attemptsMax = 32;

/**
 * Opens both at one address and port; port 0 stands for any that is free. Rejects with LedgerError, with nothing left open, if that
 * cannot be.
 */
export async function bindBoth<Udp, Tcp extends { readonly port: number; stop(): Promise<void> }>(
  local: Endpoint,
  openUdp: (local: Endpoint) => Promise<Udp>,
  openTcp: (local: Endpoint) => Promise<Tcp>,
): Promise<{ udp: Udp; tcp: Tcp }> {
  for (let attempt = 1; ; attempt += 1) {
    // TCP first: connections to elsewhere hold ports too, and the system knows which are free.
    const tcp = await openTcp(local).catch((error: unknown) => {
      throw cannotListen(local, "TCP", error);
    });
    try {
      return { udp: await openUdp({ ...local, port: tcp.port }), tcp };
    } catch (error) {
      await tcp.stop();
      const mayRetry = local.port === 0 && errorCode(error) === "EADDRINUSE" && attempt < attemptsMax;
      if (!mayRetry) throw cannotListen({ ...local, port: tcp.port }, "UDP", error);
    }
  }
}

function cannotListen(local: Endpoint, protocol: "TCP" | "UDP", error: unknown): LedgerError {
  const value = formatEndpoint(local);
  const text = `Cannot use --gossip ${value} for ${protocol}`;
  if (errorCode(error) === "EADDRINUSE") {
    const remedy = "stop the program that listens there, or choose another address or port with --gossip";
    const facts = { reason: "GOSSIP_ADDRESS_IN_USE", value, remedy };
    return new LedgerError("FAILED_PRECONDITION", `${text}: it is in use`, facts, { cause: error });
  }
  const remedy = "choose an address of this machine, and a port that this user may use, with --gossip";
  const facts = { reason: "GOSSIP_ADDRESS_UNUSABLE", value, remedy };
  return new LedgerError("FAILED_PRECONDITION", `${text}: ${systemErrorText(error)}`, facts, {
    cause: error,
  });
}

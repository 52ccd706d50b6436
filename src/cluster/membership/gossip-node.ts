import { defined } from "../../core/defined.ts";
import { systemRandom } from "../../system/system-clock.ts";
import type { RosterMember } from "../store/tables.ts";
import { assert } from "../../core/assert.ts";
import type { GossipCounts } from "./cluster.ts";
import type { Log } from "../../core/log.ts";
import {
  decodeMemberTags,
  encodeMemberTags,
  isHere,
  type JoinOutcome,
  type Member,
  type MemberChange,
  type MemberTags,
} from "./member.ts";
import { parsePeerAddress, type PeerAddress } from "../../core/peer-address.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import type { Endpoint } from "../swim/endpoint.ts";
import type { MemberView, Notice } from "../swim/machine.ts";
import type { SwimRandom } from "../swim/swim-options.ts";
import { Swim } from "../swim/swim.ts";
import { type TimingProfile, timingProfiles } from "../swim/timing.ts";
import { endpointOf, formatEndpoint, formatIp } from "./addresses.ts";
import { GossipDriver } from "./gossip-driver.ts";
import { type KeyHolder, nodeCipher } from "./key-holder.ts";
import { KeyRounds } from "./key-rounds.ts";
import { seedLog } from "./seeds.ts";
import type { OnPeerConnection } from "./tcp-streams.ts";

export interface GossipNodeOptions {
  readonly gossip: PeerAddress;
  readonly advertise: PeerAddress | undefined;
  readonly name: string;
  /** What it says about itself now if others reach it at `host`. */
  readonly tags: (host: string) => MemberTags;
  readonly label: string;
  readonly profile: TimingProfile;
  readonly keys: KeyHolder;
  readonly incarnation: number;
  /** HOST[:PORT] of nodes to join, and to look for as long as they are no members. */
  readonly seeds: readonly string[];
  /** Members of an earlier life. */
  readonly remembered: readonly RosterMember[];
  readonly log: Log;
  readonly counters: GossipCounts;
  readonly onChange: (change: MemberChange) => void;
  /** Takes connections of other nodes to the TCP port of gossip; they end with this life. */
  readonly onPeerConnection?: OnPeerConnection | undefined;
  /** There are other gossip keys, or another one is used. */
  readonly onKeysChanged?: (() => void) | undefined;
  /** Tells by what another node says about itself why it cannot be a member together with this one. */
  readonly refuses: (tags: MemberTags) => string | undefined;
  /** A node that says `tags` of itself was asked at HOST:PORT for its state, which was merged: `members` knows what it knew. */
  readonly onExchanged: (tags: MemberTags, address: string) => void;
  /** Somebody says that this node is somewhere else, at HOST:PORT. */
  readonly onNamesake?: (address: string) => void;
  /** Whether all seeds are to be joined, and not one of them is enough; asked again and again. */
  readonly isAllNeeded: () => boolean;
  /** Hears of every try to join seeds and remembered members until enough have succeeded. */
  readonly onSeedsTried: (outcomes: readonly JoinOutcome[]) => void;
  /** This node announces itself under a new incarnation. */
  readonly onIncarnation: (incarnation: number) => void;
}

/** How long a good-bye may take. */
const departMs = 5000;
/**
 * Incarnations are Unix seconds, and one more for each contradiction. Who is said to be so far ahead of the clock is lied
 * about, and would use up in one contradiction what there is for all: then it could never come back.
 */
const incarnationsAhead = 2 ** 30;
/** Clocks that show less were never set. */
const unixSecondsMin = 1_750_000_000;

/** One life of this node in gossip: a {@link Swim} with its driver, keys and log. */
export class GossipNode {
  readonly keys: KeyRounds;
  readonly #options: GossipNodeOptions;
  readonly driver: GossipDriver;
  #made: Swim | undefined;
  /** Since when members are in their state, in milliseconds of the Unix epoch. */
  readonly #sinceMs: Map<string, number>;
  readonly #startedMs = Date.now();

  /** Binds and joins. Rejects with LedgerError if the address or what this node says about itself cannot be used. */
  static async start(options: GossipNodeOptions): Promise<GossipNode> {
    const node = new GossipNode(options);
    await node.driver.begin();
    node.#join();
    return node;
  }

  private constructor(options: GossipNodeOptions) {
    this.#options = options;
    const { log, profile, remembered, keys } = options;
    const noticed = noticeLog(log, () => performance.now());
    const seedsTried = seedLog(log, () => performance.now());
    this.#sinceMs = new Map(remembered.map(({ name, lastAliveMs }) => [name, lastAliveMs]));
    const driver = new GossipDriver({
      ...options,
      streamTimeoutMs: timingProfiles[profile].streamTimeoutMs,
      createMachine: (endpoint) => (this.#made = makeSwim(options, endpoint)),
      onMember: ({ change, member }) => {
        this.#sinceMs.set(member.name, Date.now());
        options.onChange({ kind: change, member: this.#member(member) });
        if (change === "forgotten") this.#sinceMs.delete(member.name);
      },
      onNotice: (notice) => {
        noticed(notice);
        if (notice.kind === "name-conflict" && notice.name === options.name)
          options.onNamesake?.(formatEndpoint(notice.other));
        if (notice.kind === "refuted") options.onIncarnation(this.#swim.incarnation);
      },
      // Keys travel sealed and over streams only.
      onUserMessage: ({ bytes, reliable }) => {
        if (reliable) this.keys.receive(bytes);
      },
      onExchanged: ({ meta, at }) => options.onExchanged(decodeMemberTags(meta), formatEndpoint(at)),
      onSeedsTried: (outcomes) => {
        seedsTried(outcomes);
        options.onSeedsTried(outcomes);
      },
    });
    this.driver = driver;
    this.keys = new KeyRounds({
      selfName: options.name,
      holder: keys,
      members: () =>
        this.members()
          .filter((member) => !member.isSelf && isHere(member))
          .map(({ name, tags }) => ({ name, isLedgerNode: tags.nodeId !== undefined })),
      send: (to, bytes) => driver.command({ kind: "send-user", to, bytes }),
      changed: () => {
        options.onKeysChanged?.();
        driver.command({ kind: "keyring", keyring: keys.ring });
      },
    });
  }

  get #swim(): Swim {
    assert(this.#made !== undefined, "a node that was returned has begun");
    return this.#made;
  }

  /** HOST:PORT that others are told. */
  get address(): string {
    return formatEndpoint(this.driver.endpoint);
  }

  get healthScore(): number {
    return this.#swim.healthScore;
  }

  /** This node alone, at no cost. */
  get self(): Member {
    return this.#member(this.#swim.self);
  }

  /** This node first, others by name. */
  members(): Member[] {
    const others = this.#swim.members().filter(({ isSelf }) => !isSelf);
    others.sort((one, other) => (one.name < other.name ? -1 : 1));
    return [this.self, ...others.map((view) => this.#member(view))];
  }

  /** Tells the others what this node says about itself now; returns false, and does nothing, if they know. */
  describe(): boolean {
    const meta = encodeMemberTags(this.#options.tags(formatIp(this.driver.endpoint.address)));
    if (sameBytes(meta, this.#swim.self.meta)) return false;
    this.driver.command({ kind: "meta", meta });
    this.#options.onIncarnation(this.#swim.incarnation);
    return true;
  }

  /** Says good-bye and ends: others see this node left after `leave`, dead after `stop`. Never rejects. */
  async depart(kind: "leave" | "stop"): Promise<void> {
    await this.driver.depart(kind, departMs);
    await this.driver.stop();
  }

  #join(): void {
    const { seeds, remembered, name } = this.#options;
    const others = remembered.filter((member) => member.name !== name);
    for (const member of others) {
      // The roster has addresses only, so nothing is looked up.
      const { host, port } = parsePeerAddress(member.gossipAddress) ?? {};
      const endpoint = endpointOf(host, port);
      const { nodeId, rpcAddress, keepsAlone } = member;
      const meta = encodeMemberTags(defined({ nodeId, keepsAlone, rpcAddress }));
      if (endpoint !== undefined)
        this.driver.command({ kind: "remember", name: member.name, endpoint, meta });
    }
    const all = [...seeds, ...others.map(({ gossipAddress }) => gossipAddress)];
    this.driver.setSeeds([...new Set(all)]);
  }

  #member({ name, endpoint, meta, incarnation, state, isSelf }: MemberView): Member {
    const stateSinceMs = this.#sinceMs.get(name) ?? this.#startedMs;
    const gossipAddress = formatEndpoint(endpoint);
    return { name, gossipAddress, state, incarnation, stateSinceMs, isSelf, tags: decodeMemberTags(meta) };
  }
}

function makeSwim(options: GossipNodeOptions, endpoint: Endpoint): Swim {
  const { tags, profile, keys } = options;
  return new Swim({
    ...options,
    endpoint,
    meta: encodeMemberTags(tags(formatIp(endpoint.address))),
    incarnationMax: () => Math.max(unixSecondsMin, Math.floor(Date.now() / 1000)) + incarnationsAhead,
    timing: timingProfiles[profile],
    keyring: keys.ring,
    cipher: nodeCipher,
    random: swimRandom,
    refuses: (meta) => options.refuses(decodeMemberTags(meta)),
    // Ledger nodes are missed, whoever has seen them last: what they keep is.
    belongsEvenDead: (meta) => decodeMemberTags(meta).nodeId !== undefined,
    isSameNode: (knownMeta, meta) => {
      const { nodeId } = decodeMemberTags(knownMeta);
      return nodeId !== undefined && nodeId === decodeMemberTags(meta).nodeId;
    },
  });
}

const swimRandom: SwimRandom = {
  below: (bound) => Math.floor(Math.random() * bound),
  fill: (target) => systemRandom.fill(target),
};

/** Of one kind of notice, one line in this time; the next says how many were left out. */
const quietMs = 10_000;

/** Returns what writes notices into the log, few of each kind however many there are. */
function noticeLog(log: Log, now: () => number): (notice: Notice) => void {
  const quietKinds = new Map<Notice["kind"], { untilMs: number; leftOut: number }>();
  return (notice) => {
    const nowMs = now();
    const { kind, ...said } = notice;
    const quiet = quietKinds.get(kind);
    if (quiet !== undefined && nowMs < quiet.untilMs) {
      quiet.leftOut++;
      return;
    }
    quietKinds.set(kind, { untilMs: nowMs + quietMs, leftOut: 0 });
    const fields = Object.entries(said).map(([name, value]) => [
      name,
      typeof value === "string" ? value : formatEndpoint(value),
    ]);
    const leftOut = quiet === undefined || quiet.leftOut === 0 ? {} : { leftOut: quiet.leftOut };
    log.warn(messages[kind], { ...Object.fromEntries(fields), ...leftOut });
  };
}

const messages: Readonly<Record<Notice["kind"], string>> = {
  "name-conflict": "two nodes use one name",
  refuted: "refuted a false report about this node",
  "versions-refused": "refused a member because of its versions",
  "member-refused": "refused a node as a member",
  "udp-unanswered": "a member answers over TCP but not over UDP: is UDP blocked?",
  refused: "refused a gossip packet",
};

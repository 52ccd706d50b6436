/** Processes that want to be a node, some of them on copies of its data directory, over links that take their time. */

import { describe, expect, test } from "bun:test";
import { LedgerError } from "../../../src/core/errors.ts";
import { Admission, type AdmissionParts } from "../../../src/cluster/membership/admission.ts";
import {
  type Lineage,
  type PlacedRun,
  type Run,
  type RunClaim,
  RunRegister,
} from "../../../src/cluster/rules/runs.ts";
import { LedgerClock } from "../../support/ledger-clock.ts";
import { SeededRandom } from "../../sim/harness/seeded-random.ts";
import { silentLog } from "../../support/silent-log.ts";

/** What is on a disk. */
interface Disk {
  own: Lineage;
  others: ReadonlyMap<string, PlacedRun>;
}

interface Process {
  readonly nodeId: string;
  readonly address: string;
  readonly disk: Disk;
  readonly admission: Admission;
  /** The nodes that it sees; all unless given. */
  sees: readonly string[] | undefined;
  isUp: boolean;
  /** It is a live member for the others, and answers none of their claims. */
  isSilent?: boolean;
  /** Writes that begin now never end. */
  isDiskStalled?: boolean;
  /** It ends before so many more writes are done. */
  writesLeft: number;
}

class World {
  readonly clock = new LedgerClock();
  readonly processes: Process[] = [];
  readonly #random: () => number;

  constructor(seed: number) {
    const random = new SeededRandom(seed);
    this.#random = () => random.fraction();
  }

  async start(nodeId: string, disk: Disk, sees?: readonly string[]): Promise<Process> {
    const address = `${nodeId}:${this.processes.length}`;
    const admission = new Admission({
      ...{ clock: this.clock, random: this.#random, log: silentLog, address: () => address },
      runs: this.#runs(disk, () => process),
      others: () => this.#others(process),
      othersKnown: () => new Set(this.processes.map((one) => one.nodeId)).size - 1,
      onDecided: () => {},
    });
    const process: Process = {
      ...{ nodeId, address, disk, admission, sees, isUp: true, writesLeft: Number.POSITIVE_INFINITY },
    };
    this.processes.push(process);
    await admission.begin({
      claim: async (to, claim) => await this.#claim(process, to, claim),
      isRunning: async (_, known) => this.#at(known.address)?.admission.run === known.run,
      onSettled: () => {},
      onRefused: () => {},
    });
    return process;
  }

  /** Everybody who is up and has `nodeId`, and is let in. */
  letIn(nodeId: string): readonly Process[] {
    return this.processes.filter((one) => one.isUp && one.nodeId === nodeId && one.admission.isLetIn);
  }

  /** Checks all the time that no two processes are let in as node n. */
  async advance(ms: number): Promise<void> {
    for (let passedMs = 0; passedMs < ms; passedMs += 50) {
      await this.clock.advance(50);
      expect(this.letIn("n").length).toBeLessThanOrEqual(1);
    }
  }

  /** One that is refused listens no more. */
  #at(address: string): Process | undefined {
    const listens = ({ isUp, admission }: Process): boolean => isUp && admission.refusal === undefined;
    return this.processes.find((one) => listens(one) && one.address === address);
  }

  #others({ nodeId, sees }: Process): readonly string[] {
    const others = this.processes.filter((one) => one.isUp && one.nodeId !== nodeId);
    const nodeIds = [...new Set(others.map((one) => one.nodeId))];
    return nodeIds.filter((other) => sees?.includes(other) !== false);
  }

  async #claim(
    from: Process,
    to: string,
    claim: RunClaim,
  ): Promise<Awaited<ReturnType<Admission["answer"]>>> {
    await this.#travel();
    const there = this.processes.filter((one) => one.isUp && one.nodeId === to);
    const target = there[Math.floor(this.#random() * there.length)];
    if (target === undefined || target.isSilent === true || !from.isUp) throw unreachable;
    const verdict = await target.admission.answer(from.nodeId, claim);
    await this.#travel();
    if (!target.isUp || !from.isUp) throw unreachable;
    return verdict;
  }

  #travel(): Promise<void> {
    return new Promise((resolve) => void this.clock.after(1 + this.#random() * 30, resolve));
  }

  #runs(disk: Disk, process: () => Process): AdmissionParts["runs"] {
    const register = new RunRegister(disk.others);
    const own: Run[] = [...disk.own, { run: `run ${this.processes.length}`, step: 0 }];
    return {
      ...{ register, lineage: own },
      begin: async () => {},
      get current(): Run {
        const current = own.at(-1);
        if (current === undefined) throw new Error("a run has begun");
        return current;
      },
      step: () => {
        const { run, step } = own.pop() as Run;
        own.push({ run, step: step + 1 });
      },
      save: async () => {
        if (process().isDiskStalled === true) await new Promise(() => {});
        const written = { own: [...own], others: new Map(register.known) };
        await this.#travel();
        const one = process();
        one.writesLeft -= 1;
        if (one.writesLeft < 0) one.isUp = false;
        if (!one.isUp) throw new Error("the process has ended");
        Object.assign(disk, written);
      },
    };
  }
}

const unreachable = new LedgerError("UNAVAILABLE", "nobody answers", { reason: "PEER_UNREACHABLE" });
const empty = (): Disk => ({ own: [], others: new Map() });
const copyOf = ({ own, others }: Disk): Disk => ({ own, others });

/** Returns nodes x, y and n, which know each other. */
async function cluster(seed: number): Promise<{ world: World; n: Process }> {
  const world = new World(seed);
  const nodes: Process[] = [];
  for (const nodeId of ["x", "y", "n"]) {
    const node = await world.start(nodeId, empty());
    node.admission.enter(false);
    for (const { admission } of nodes) admission.met(nodeId);
    nodes.push(node);
    await world.advance(500);
  }
  return { world, n: nodes[2] as Process };
}

async function again(world: World, disk: Disk, sees?: readonly string[]): Promise<Process> {
  const process = await world.start("n", disk, sees);
  process.admission.enter(false);
  return process;
}

const seeds = Array.from({ length: 40 }, (_, index) => index + 1);

describe("Of the processes that have one node id", () => {
  test("the one that runs goes on, and a copy of its directory is refused", async () => {
    const { world, n } = await cluster(1);
    const copy = await again(world, copyOf(n.disk));
    await world.advance(2000);
    expect(world.letIn("n")).toEqual([n]);
    expect(copy.admission.refusal).toMatchObject({ known: { address: n.address }, isRunning: true });
  });

  test("one that is killed while it saves a step is let in again", async () => {
    const { world, n } = await cluster(1);
    n.admission.met("x");
    n.isDiskStalled = true;
    n.admission.acted();
    await world.advance(500);
    n.isUp = false;
    const restarted = await again(world, n.disk);
    await world.advance(2000);
    expect(restarted.admission.refusal).toBeUndefined();
    expect(restarted.admission.isLetIn).toBe(true);
  });

  test("the one is let in that is back first, and the other is refused, also if that was the original", async () => {
    const { world, n } = await cluster(2);
    const disk = copyOf(n.disk);
    n.isUp = false;
    const copy = await again(world, disk);
    await world.advance(2000);
    const original = await again(world, n.disk);
    await world.advance(2000);
    expect(world.letIn("n")).toEqual([copy]);
    copy.isUp = false;
    const restarted = await again(world, n.disk);
    await world.advance(2000);
    expect([original, restarted].map(({ admission }) => admission.refusal?.known.address)).toEqual([
      copy.address,
      copy.address,
    ]);
  });

  test("none is let in on a directory that is behind what the node did since", async () => {
    const { world, n } = await cluster(3);
    const older = copyOf(n.disk);
    n.admission.acted();
    await world.advance(500);
    n.isUp = false;
    const copy = await again(world, older);
    await world.advance(2000);
    expect(copy.admission.refusal).toMatchObject({ known: { address: n.address }, isRunning: false });
    await again(world, n.disk);
    await world.advance(2000);
    expect(world.letIn("n")).toHaveLength(1);
  });

  test.each(seeds)("one is let in if three start at the same moment (seed %i)", async (seed) => {
    const { world, n } = await cluster(seed);
    n.isUp = false;
    for (let count = 0; count < 3; count += 1) await again(world, copyOf(n.disk));
    await world.advance(4000);
    expect(world.letIn("n")).toHaveLength(1);
  });

  /** Two processes each of which sees one of the others. */
  const halves = async (seed: number): Promise<{ world: World; copies: readonly Process[] }> => {
    const { world, n } = await cluster(seed);
    n.isUp = false;
    return {
      world,
      copies: [await again(world, copyOf(n.disk), ["x"]), await again(world, n.disk, ["y"])],
    };
  };

  test.each(seeds)("one is let in if each meets half of the others first (seed %i)", async (seed) => {
    const { world, copies } = await halves(seed);
    await world.clock.advance(5);
    for (const copy of copies) copy.sees = undefined;
    await world.advance(10_000);
    expect(world.letIn("n")).toHaveLength(1);
  });

  test.each(seeds)("one is left once links between two halves are back (seed %i)", async (seed) => {
    const { world, copies } = await halves(seed);
    await world.clock.advance(2000);
    expect(world.letIn("n")).toEqual(copies);
    for (const copy of copies) copy.sees = undefined;
    copies[0]?.admission.met("y");
    copies[1]?.admission.met("x");
    await world.clock.advance(4000);
    const left = world.letIn("n");
    expect(left).toHaveLength(1);
    const others = world.processes.filter(({ nodeId }) => nodeId !== "n");
    expect(others.map((one) => left.some((copy) => isKnownTo(one, copy)))).toEqual([true, true]);
  });

  test("the second is not held up for ever by a first that stopped on its way", async () => {
    for (const afterMs of [10, 40, 70, 100, 130]) {
      const { world, n } = await cluster(afterMs);
      n.isUp = false;
      const copy = await again(world, copyOf(n.disk));
      await world.clock.advance(afterMs);
      copy.isUp = false;
      // Whoever was settled on is the node; its own directory knows that.
      const isSettled = copy.admission.isLetIn || world.processes.some((one) => isKnownTo(one, copy));
      const next = await again(world, isSettled ? copy.disk : n.disk);
      await world.advance(8000);
      expect(world.letIn("n")).toEqual([next]);
    }
  });

  test("one that ends at any write is let in when it is back", async () => {
    for (let writes = 0; writes < 4; writes += 1) {
      const { world, n } = await cluster(writes + 1);
      n.isUp = false;
      const ended = await again(world, n.disk);
      ended.writesLeft = writes;
      await world.advance(300);
      ended.admission.acted();
      await world.advance(2000);
      ended.isUp = false;
      const back = await again(world, n.disk);
      await world.advance(8000);
      expect(world.letIn("n")).toEqual([back]);
    }
  });

  test("one is let in although another node ends at any write, and comes back", async () => {
    for (let writes = 0; writes < 3; writes += 1) {
      const { world, n } = await cluster(writes + 1);
      const [x] = world.processes as [Process];
      n.isUp = false;
      x.writesLeft = writes;
      const back = await again(world, n.disk);
      await world.advance(1000);
      x.isUp = false;
      const other = await world.start("x", x.disk);
      other.admission.enter(false);
      back.admission.met("x");
      await world.advance(8000);
      expect(world.letIn("n")).toEqual([back]);
      expect(isKnownTo(other, back)).toBe(true);
    }
  });
});

describe("Of two processes that meet before either is let in", () => {
  /** `one` hears what `other` says of itself, if that gossips still. */
  const meet = (one: Process, { admission, address }: Process): void => {
    const phase = admission.isLetIn ? "joined" : "returning";
    if (admission.refusal === undefined) one.admission.metItself({ run: admission.run, phase }, address);
  };

  test("the original is let in if the copy is behind, although the copy has the lower run", async () => {
    const { world, n } = await cluster(1);
    const older = copyOf(n.disk);
    n.admission.acted();
    await world.advance(500);
    n.isUp = false;
    const copy = await again(world, older);
    const original = await again(world, n.disk);
    copy.admission.lookFor(async () => meet(copy, original));
    original.admission.lookFor(async () => meet(original, copy));
    await world.advance(2000);
    expect([original, copy].map(({ admission }) => admission.refusal === undefined)).toEqual([true, false]);
    expect(world.letIn("n")).toEqual([original]);
  });

  test.each(seeds)("one is let in and one refused, whenever they meet (seed %i)", async (seed) => {
    const { world, n } = await cluster(seed);
    n.isUp = false;
    const lower = await world.start("n", copyOf(n.disk));
    const higher = await again(world, n.disk);
    await world.clock.advance(5 * seed);
    meet(higher, lower);
    lower.admission.enter(false);
    await world.advance(4000);
    const left = [lower, higher].filter(({ admission }) => admission.refusal === undefined);
    expect(left).toHaveLength(1);
    expect(world.letIn("n")).toEqual(left);
  });

  test.each([
    ["half of the others", ["x"], ["y"]],
    ["nobody else", [], []],
  ])("the lower run goes on if each sees %s", async (_, some, others) => {
    const { world, n } = await cluster(1);
    n.isUp = false;
    const lower = await again(world, copyOf(n.disk), some);
    const higher = await again(world, n.disk, others);
    meet(higher, lower);
    await world.advance(12_000);
    expect(world.letIn("n")).toEqual([lower]);
    expect(higher.admission.refusal).toMatchObject({ known: { address: lower.address } });
  });
});

test("a process that is refused while it asks the others is not let in", async () => {
  for (let afterMs = 0; afterMs < 150; afterMs += 10) {
    const { world, n } = await cluster(1);
    n.isUp = false;
    const { admission } = await again(world, n.disk);
    await world.clock.advance(afterMs);
    admission.metItself({ run: "another", phase: "joined" }, "elsewhere");
    await world.advance(500);
    expect(admission.isLetIn).toBe(admission.refusal === undefined);
  }
});

test("a node that was passed over while it did not answer learns of the process when it answers again", async () => {
  const { world, n } = await cluster(1);
  const [x] = world.processes as [Process];
  n.isUp = false;
  x.isSilent = true;
  const back = await again(world, n.disk);
  await world.advance(4000);
  expect([back.admission.isLetIn, isKnownTo(x, back)]).toEqual([true, false]);
  x.isSilent = false;
  await world.advance(1000);
  expect(isKnownTo(x, back)).toBe(true);
});

function isKnownTo(other: Process, { nodeId, admission }: Process): boolean {
  return other.nodeId !== nodeId && other.admission.counts(nodeId, admission.run);
}

/**
 * Draws the steps of a life. They depend only on the seed and the options, and not on what the ledger does.
 *
 * @module
 */

import { SeededRandom } from "../../sim/harness/seeded-random.ts";
import type { Failure, RestoreOptions, StoreKind, Version } from "./deployment.ts";

/** The calls that are in flight during a step. */
export type Load = "nothing" | "writes" | "erasure";

export interface Outage extends Failure {
  readonly kind: "outage";
  /** What is erased meanwhile, besides entries. */
  readonly erasure: "chat" | "user";
  readonly end: "return" | "replacement";
}

export type Step =
  | Outage
  | { readonly kind: "appends" | "chats" | "backup" }
  | { readonly kind: "erasure"; readonly of: "entries" | "chat" | "user" }
  | { readonly kind: "stop" | "kill" | "compact" | "upgrade" | "downgrade"; readonly during: Load }
  | ({ readonly kind: "restore" } & RestoreOptions)
  | {
      readonly kind: "copy";
      readonly into: StoreKind;
      readonly target: "empty" | "former";
      readonly during: Load;
    }
  | {
      readonly kind: "promotion";
      readonly standby: "synchronous" | "asynchronous" | "lagging";
      readonly server: "running" | "stopped";
    }
  | { readonly kind: "key"; readonly change: "rotate" | "retire" };

export interface Start {
  readonly store: StoreKind;
  readonly version: Version;
}

export interface Plan {
  readonly seed: number;
  readonly start: Start;
  readonly steps: readonly Step[];
}

export interface PlanOptions {
  readonly hasPostgres: boolean;
  readonly hasPrevious: boolean;
  readonly isCluster?: boolean;
}

/** The current version does all of these in every life, shuffled. */
const deck = ["erasure", "stop", "kill", "backup", "restore", "copy", "promotion", "key", "compact"] as const;
/** And these in a cluster. */
const outages = ["killed node", "paused node", "replaced node"] as const;
type Operation = (typeof deck)[number] | (typeof outages)[number] | "upgrade";

/** For a single server, some more are drawn from these, which favour the operations that leave the most behind. */
const extras: readonly Operation[] = [...deck, "restore", "restore", "copy", "promotion", "key", "upgrade"];
const extraOperations = 4;

export function drawPlan(seed: number, options: PlanOptions): Plan {
  return { seed, ...new Planner(new SeededRandom(seed), options).draw() };
}

export function stepText({ kind, ...choices }: Step): string {
  return [kind, ...Object.entries(choices).map(([name, value]) => `${name}=${value}`)].join(" ");
}

/** Follows the deployment just far enough to put before each operation what that needs. */
class Planner {
  readonly #random: SeededRandom;
  readonly #stores: readonly StoreKind[];
  readonly #operations: readonly Operation[];
  readonly #isCluster: boolean;
  readonly #steps: Step[] = [{ kind: "appends" }, { kind: "chats" }];
  #store: StoreKind;
  #hasFormerStore = false;
  #hasOldKeys = false;

  constructor(random: SeededRandom, { hasPostgres, hasPrevious, isCluster = false }: PlanOptions) {
    const lacking = [...(hasPostgres ? [] : ["copy", "promotion"]), ...(hasPrevious ? [] : ["upgrade"])];
    this.#random = random;
    this.#isCluster = isCluster;
    this.#stores = hasPostgres ? ["file", "postgres"] : ["file"];
    this.#operations = extras.filter((operation) => !lacking.includes(operation));
    this.#store = random.pick(this.#stores);
  }

  draw(): Omit<Plan, "seed"> {
    const random = this.#random;
    const start: Start = {
      store: this.#store,
      version: this.#operations.includes("upgrade") ? "previous" : "current",
    };
    if (start.version === "previous") this.#liveUntilUpgrade();
    const left = [
      ...deck.filter((operation) => this.#operations.includes(operation)),
      ...(this.#isCluster
        ? outages
        : Array.from({ length: extraOperations }, () => random.pick(this.#operations))),
    ];
    while (left.length > 0)
      for (const operation of left.splice(random.below(left.length), 1)) this.#add(operation);
    return { start, steps: [...this.#steps, { kind: "appends" }] };
  }

  #liveUntilUpgrade(): void {
    const others = this.#operations.filter((operation) => operation !== "upgrade");
    for (let left = this.#random.below(3); left > 0; left -= 1) this.#add(this.#random.pick(others));
    if (this.#random.chance(0.5)) this.#addWork();
    this.#steps.push({ kind: "upgrade", during: this.#load() });
  }

  #add(operation: Operation): void {
    const random = this.#random;
    if (operation === "restore" && !this.#steps.some(({ kind }) => kind === "backup")) this.#add("backup");
    if (operation === "promotion" && this.#store === "file") this.#add("copy");
    while (random.chance(0.3)) this.#addWork();
    this.#steps.push(this.#stepOf(operation));
    if (operation === "upgrade") this.#liveUntilUpgrade();
  }

  #addWork(): void {
    const work = this.#random.pick(["appends", "chats", "chats", "erasure", "erasure"] as const);
    this.#steps.push(work === "erasure" ? this.#stepOf(work) : { kind: work });
  }

  #stepOf(kind: Operation): Step {
    const random = this.#random;
    switch (kind) {
      case "erasure":
        return { kind, of: random.pick(["entries", "chat", "user"] as const) };
      case "backup":
        return { kind };
      case "stop":
      case "kill":
      case "compact":
        return { kind, during: kind === "kill" ? random.pick(["writes", "erasure"] as const) : this.#load() };
      case "upgrade":
        return { kind: "downgrade", during: this.#load() };
      case "restore":
        this.#store = random.pick(this.#stores);
        this.#hasFormerStore = false;
        return { kind, into: this.#store, removals: random.pick(["list", "store", "none"] as const) };
      case "copy": {
        const target = this.#hasFormerStore && random.chance(0.7) ? "former" : "empty";
        this.#store = this.#store === "file" ? "postgres" : "file";
        this.#hasFormerStore = true;
        return { kind, into: this.#store, target, during: this.#load() };
      }
      case "promotion": {
        const standby = random.pick(["synchronous", "asynchronous", "lagging"] as const);
        return { kind, standby, server: random.chance(0.75) ? "running" : "stopped" };
      }
      case "killed node":
        return this.#outage("kill", "return");
      case "paused node":
        return this.#outage("pause", "return");
      case "replaced node":
        return this.#outage(random.pick(["kill", "pause"] as const), "replacement");
      case "key":
        this.#hasOldKeys = !this.#hasOldKeys || random.chance(0.3);
        return { kind, change: this.#hasOldKeys ? "rotate" : "retire" };
    }
  }

  #outage(by: Outage["by"], end: Outage["end"]): Outage {
    const [node, erasure] = [
      this.#random.pick([1, 2] as const),
      this.#random.pick(["chat", "user"] as const),
    ];
    return { kind: "outage", node, by, erasure, end };
  }

  #load(): Load {
    return this.#random.pick(["nothing", "nothing", "writes", "writes", "erasure"] as const);
  }
}

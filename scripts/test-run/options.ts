import type { Tier } from "../steps/test-tiers.ts";

/** One of `count` parts of the files, counted from 1. */
export interface Shard {
  readonly index: number;
  readonly count: number;
}

export interface TestOptions {
  readonly tier: Tier;
  /** Parts of the paths of files. */
  readonly patterns: readonly string[];
  /** Set by `--changed`, whose `ref` is optional. */
  readonly changed: { readonly ref: string | undefined } | undefined;
  readonly shard: Shard | undefined;
  readonly resumes: boolean;
  readonly lists: boolean;
  readonly forbidsSkips: boolean;
  readonly hidesPeers: boolean;
  readonly updatesTimings: boolean;
  /** The arguments that go to `bun test`. */
  readonly passedOn: readonly string[];
}

const switches = [
  "--all",
  "--release",
  "--resume",
  "--list",
  "--forbid-skips",
  "--without-peers",
  "--update-timings",
];
/** The flags whose value may be the next argument. */
const withValue =
  /^(?:-t|--(?:shard|test-name-pattern|timeout|rerun-each|retry|seed|max-concurrency|preload))$/;
/** The flags of `bun test` that need all files in one process. */
const ofOneProcess = /^--(?:reporter|coverage|parallel|timings|watch|bail|path-ignore-patterns)/;

/** Reads the arguments of `npm test`. Throws an Error with the remedy. */
export function testOptions(args: readonly string[]): TestOptions {
  const [patterns, passedOn]: [string[], string[]] = [[], []];
  let changed: TestOptions["changed"];
  let shard: Shard | undefined;
  const rest = [...args];
  for (let arg = rest.shift(); arg !== undefined; arg = rest.shift()) {
    const [, flag = "", attached] = /^([^=]*)(?:=(.*))?$/s.exec(arg) ?? [];
    const value = withValue.test(arg) ? rest.shift() : attached;
    if (withValue.test(arg) && value === undefined) throw new Error(`${arg} needs a value`);
    if (arg === "--changed" && rest[0]?.startsWith("-") === false)
      throw new Error(`to compare with ${rest[0]}, write --changed=${rest[0]}`);
    if (ofOneProcess.test(flag))
      throw new Error(`${flag} is for one process, and this run has several; give it to \`bun test\` itself`);
    if (!arg.startsWith("-")) patterns.push(arg);
    else if (flag === "--changed") changed = { ref: value };
    else if (flag === "--shard") shard = shardOf(value ?? "");
    else if (!switches.includes(arg)) passedOn.push(value === undefined ? flag : `${flag}=${value}`);
  }
  return {
    ...{ patterns, changed, shard, passedOn },
    tier: args.includes("--release") ? "release" : args.includes("--all") ? "long" : "quick",
    resumes: args.includes("--resume"),
    lists: args.includes("--list"),
    forbidsSkips: args.includes("--forbid-skips"),
    hidesPeers: args.includes("--without-peers"),
    updatesTimings: args.includes("--update-timings"),
  };
}

function shardOf(text: string): Shard {
  const [, index = 0, count = 0] = /^(\d{1,3})\/(\d{1,3})$/.exec(text)?.map(Number) ?? [];
  if (index >= 1 && index <= count) return { index, count };
  throw new Error(`--shard=${text} names no part; write --shard=1/3 for the first of three`);
}

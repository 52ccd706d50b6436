import { appendFileSync } from "node:fs";
import type { Line } from "../line.ts";
import { alternate, type Compared } from "../measure/alternate.ts";
import { waitForIndex } from "../measure/search-index.ts";
import { startDefaultLedger } from "../peers/ledger.ts";
import { type Bench, type Row, scratchDirectory } from "../run/bench.ts";
import { startChild } from "../run/child.ts";

const largeBytes = 100_000_000;
const result = "the quick brown fox jumps over the lazy dog ".repeat(100);

/** Runs a command of the executable as an agent does, and returns its output. */
type Command = (args: readonly string[], input?: string) => Promise<string>;

/** The whole process of the hook, for two new lines of a transcript whose other lines are stored. */
export const hook: Row = {
  name: "hook",
  needs: [],
  onRequest: true,
  run: async (bench) => [...(await withServer(bench)), ...(await withLocalMemory(bench))],
};

async function withServer(bench: Bench): Promise<Line[]> {
  await using home = await scratchDirectory(bench, "hook");
  await using ledger = await startDefaultLedger(bench);
  const command = commandIn(bench, { HOME: home.path, CONVERGE_LEDGER_URL: ledger.url });
  const large = await storedTranscript(command, home.path, largeBytes);
  const small = await storedTranscript(command, home.path, 1);
  await waitForIndex(ledger);
  const version = (): Promise<number> => timed(() => command(["version"]));
  const lines = [
    ratioLine("a server", "version", await alternate(10 * bench.rounds, large.addMs, version), 2),
    ratioLine(
      "a server",
      "a small transcript",
      await alternate(10 * bench.rounds, large.addMs, small.addMs),
      1.2,
    ),
  ];
  await large.check([]);
  return lines;
}

async function withLocalMemory(bench: Bench): Promise<Line[]> {
  await using home = await scratchDirectory(bench, "hook-memory");
  const command = commandIn(bench, { HOME: home.path });
  const version = (): Promise<number> => timed(() => command(["version"]));
  await using memory = startChild(["env", `HOME=${home.path}`, ...bench.server, "memory"]);
  await memory.line(/console/);
  const large = await storedTranscript(command, home.path, largeBytes);
  const served = await alternate(10 * bench.rounds, large.addMs, version);
  await memory.stop();
  const small = await storedTranscript(command, home.path, 1);
  const alone = await alternate(3 * bench.rounds, large.addMs, small.addMs);
  await large.check(["memory"]);
  const score = { value: alone.ours, unit: "ms" } as const;
  return [
    ratioLine("the local memory served", "version", served, 2),
    {
      ...ratioLine("no server", "a small transcript", alone, 1),
      bar: { score, better: "less", atLeast: 1000 },
    },
  ];
}

interface Transcript {
  /** Appends two lines, and returns the time of the hook. */
  readonly addMs: () => Promise<number>;
  /** Throws unless the ledger has an entry for each line. `lead` comes before the command. */
  readonly check: (lead: readonly string[]) => Promise<void>;
}

async function storedTranscript(command: Command, home: string, bytes: number): Promise<Transcript> {
  const sessionId = crypto.randomUUID();
  const path = `${home}/${sessionId}.jsonl`;
  let count = 0;
  const addLine = (): number => {
    const message = { role: "user", content: `${(count += 1)} ${result}` };
    const turn = {
      type: "user",
      sessionId,
      uuid: crypto.randomUUID(),
      parentUuid: null,
      cwd: "/shop",
      message,
    };
    const line = `${JSON.stringify(turn)}\n`;
    appendFileSync(path, line);
    return line.length;
  };
  for (let size = 0; size < bytes;) size += addLine();
  const runHook = (): Promise<string> => command(["hook"], JSON.stringify({ transcript_path: path }));
  await runHook();
  await command(["hook", "--catch-up"]);
  return {
    addMs() {
      addLine();
      addLine();
      return timed(runHook);
    },
    async check(lead) {
      const listed = await command([...lead, "ls", `claude/-shop/${sessionId}`]);
      if (!listed.includes(`\t${count}\t`))
        throw new Error(`${count} lines were written, but ls says: ${listed}`);
    },
  };
}

function commandIn({ server }: Bench, env: Record<string, string>): Command {
  return async (args, input = "") => {
    const options = { env: { PATH: process.env["PATH"], ...env }, stdin: Buffer.from(input) };
    const child = Bun.spawn([...server, ...args], { ...options, stderr: "pipe" });
    const [stdout, stderr, exitCode] = await Promise.all([
      child.stdout.text(),
      child.stderr.text(),
      child.exited,
    ]);
    // The hook exits with 0 also after a failure.
    if (exitCode !== 0 || stderr.includes("error:"))
      throw new Error(`${args.join(" ")} has failed: ${stderr}`);
    return stdout;
  };
}

async function timed(work: () => Promise<unknown>): Promise<number> {
  const beganMs = performance.now();
  await work();
  return performance.now() - beganMs;
}

function ratioLine(setting: string, name: string, { ours, theirs, ratio }: Compared, atLeast: number): Line {
  return {
    what: `Hook, two new lines of 100 MB, with ${setting}`,
    ours: { value: ours, unit: "ms" },
    against: { name, value: theirs, unit: "ms" },
    bar: { score: { value: ratio, unit: "x" }, better: "less", atLeast },
  };
}

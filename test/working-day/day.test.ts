// Short working days, run as a person runs them.
import { describe, expect, test } from "bun:test";
import { readdirSync, readFileSync } from "node:fs";
import { chmod } from "node:fs/promises";
import { bun, projectRoot } from "../../scripts/steps/project.ts";
import { lacksPrevious, needsPrevious } from "../released/previous/releases.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { chromiumPath } from "../support/chromium.ts";
import { lines } from "../support/lines.ts";
import { lacksPostgres } from "../support/postgres-server.ts";
import { testSeed } from "../support/test-seed.ts";

const limitMs = 900_000;

interface EndedDay {
  readonly code: number;
  readonly printed: string;
  /** The command lines of processes that still name the day's folder. */
  readonly left: readonly string[];
}

async function runDay(flags: readonly string[], interruptAt?: string): Promise<EndedDay> {
  using directory = temporaryDirectory();
  await chmod(directory.path, 0o711);
  const short = ["--minutes", "2", "--chats", "20", "--seed", String(testSeed(1) >>> 0)];
  const command = [bun, "scripts/working-day.ts", ...short, "--folder", `${directory.path}/day`, ...flags];
  const child = Bun.spawn(command, { cwd: projectRoot, timeout: limitMs - 30_000 });
  let printed = "";
  for await (const line of lines(child.stdout)) {
    printed += `${line}\n`;
    if (interruptAt !== undefined && line.includes(interruptAt)) child.kill("SIGINT");
  }
  return { code: await child.exited, printed, left: processesIn(directory.path) };
}

/** The servers have the folder among their arguments, and the applications in their environment. */
function processesIn(folder: string): string[] {
  const read = (path: string): string => {
    try {
      return readFileSync(path, "utf8");
    } catch {
      return "";
    }
  };
  return readdirSync("/proc")
    .filter(
      (pid) =>
        /^\d+$/.test(pid) &&
        `${read(`/proc/${pid}/cmdline`)}${read(`/proc/${pid}/environ`)}`.includes(folder),
    )
    .map((pid) => read(`/proc/${pid}/cmdline`));
}

function expectGoodDay({ code, printed, left }: EndedDay): void {
  expect(printed).toEndWith("the ledger equals the truth\n");
  const watched = ["running chats compared", "running conversations followed in the console"];
  for (const event of ["people forgotten", "kills", "backups", ...watched, "messages"])
    expect(printed).toMatch(new RegExp(`^${event} +[1-9]`, "m"));
  expect(printed).toMatch(/the median erasure: .* before the upgrade; [\d.]+ s .* after the upgrade/);
  expect({ code, left }).toEqual({ code: 0, left: [] });
}

describe.skipIf(lacksPrevious || chromiumPath === undefined)(
  `a working day (needs Chromium) ${needsPrevious}`,
  () => {
    test("on a file, equals the truth", async () => expectGoodDay(await runDay([])), limitMs);

    test.skipIf(lacksPostgres)(
      "on PostgreSQL, equals the truth (needs PostgreSQL)",
      async () => expectGoodDay(await runDay(["--postgres"])),
      limitMs,
    );

    test(
      "on three nodes, of which one is killed, one paused and one replaced, equals the truth",
      async () => {
        const day = await runDay(["--cluster"]);
        expectGoodDay(day);
        expect(day.printed).toMatch(/^nodes paused +1$[^]*^nodes replaced +1$/m);
      },
      limitMs,
    );

    test(
      "leaves no process after an interruption",
      async () => expect(await runDay([], "upgrading")).toMatchObject({ code: 130, left: [] }),
      limitMs,
    );
  },
);

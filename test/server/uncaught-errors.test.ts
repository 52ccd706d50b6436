import { expect, setDefaultTimeout, test } from "bun:test";
import { bun, projectRoot } from "../../scripts/steps/project.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { patienceMs, within } from "../support/until.ts";

setDefaultTimeout(4 * patienceMs);

async function run(...args: readonly string[]): Promise<{ code: number; out: string; err: string }> {
  const child = Bun.spawn([bun, ...args], { cwd: projectRoot, stdout: "pipe", stderr: "pipe" });
  try {
    const ended = Promise.all([child.exited, child.stdout.text(), child.stderr.text()]);
    const [code, out, err] = await within("the end", ended, 3 * patienceMs);
    return { code, out, err };
  } finally {
    child.kill("SIGKILL");
  }
}

test("a failure that nobody waits for restarts the part in which it happens, whichever of the nine that is", async () => {
  const { out, err } = await run("test/server/failing-parts.ts");
  expect({ out: JSON.parse(out || "null"), err }).toEqual({
    out: {
      restarts: {
        "ledger/storage": 1,
        // By a timer of its own, and by work that others asked it for.
        "ledger/watch": 2,
        "ledger/log": 1,
        "ledger/scrub": 1,
        "ledger/search-index": 1,
        "ledger/catalog": 1,
        "ledger/embedding-index": 1,
        "ledger/erasure": 1,
        "ledger/replication": 1,
        "ledger/servers/grpc": 2,
        "ledger/servers/http": 2,
        "ledger/membership": 1,
      },
      leftOver: [],
    },
    err: "",
  });
});

test("one that no part has begun is logged with its stack and ends the process", async () => {
  using directory = temporaryDirectory();
  const addresses = ["--grpc", "127.0.0.1:0", "--http", "127.0.0.1:0"];
  const serve = ["src/main.ts", "serve", "--data", directory.path, ...addresses, "--log-format", "json"];
  const { code, err } = await run("--preload", "./test/server/late-mistake.ts", ...serve);
  const lines = err
    .trim()
    .split("\n")
    .map((line): unknown => JSON.parse(line));
  expect({ code, last: lines.at(-1) }).toMatchObject({
    code: 1,
    last: {
      level: "error",
      message: "internal error; the program ends",
      error: { message: "made for the test" },
      stack: expect.stringContaining("late-mistake.ts"),
    },
  });
});

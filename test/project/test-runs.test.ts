import { expect, test } from "bun:test";
import { appendFileSync, readdirSync, rmSync } from "node:fs";
import { outputOf } from "../../scripts/steps/run.ts";
import { readTimings, timingsFile } from "../../scripts/steps/test-timings.ts";
import { lines } from "../support/lines.ts";
import { until } from "../support/until.ts";
import { type SampleProject, sampleProject } from "./sample-project.ts";

const passing = 'test("passes", () => {});';
const failing = 'test("fails", () => { throw new Error("wrong \\uffff"); });';

/** A test that listens on a socket for as long as the file dist/NAME exists. */
function heldBy(name: string): string {
  return `test("waits", async () => {
    fs.rmSync("dist/${name}.socket", { force: true });
    using server = Bun.serve({ unix: "dist/${name}.socket", fetch: () => new Response() });
    while (fs.existsSync("dist/${name}")) await Bun.sleep(20);
  });`;
}

function isHeld({ path }: SampleProject, name: string): Promise<boolean> {
  return fetch("http://localhost/", { unix: `${path}/dist/${name}.socket` }).then(
    () => true,
    () => false,
  );
}

function onlyAtFirst(code: string): string {
  return `if (!fs.existsSync("dist/once")) { fs.writeFileSync("dist/once", ""); ${code} }`;
}

test("a run that was killed twice ends with the count of an uninterrupted one, and keeps its seed", async () => {
  const noteSeed = 'fs.appendFileSync("dist/seeds", process.env.CONVERGE_LEDGER_TEST_SEED + " ");';
  using project = await sampleProject({
    "a.test.ts": `${passing} test.skip("skips", () => {});`,
    "b.test.ts": failing,
    "c.test.ts": heldBy("c"),
    "d.test.ts": noteSeed + heldBy("d"),
  });
  const { path } = project;
  for (const name of ["c", "d"]) await Bun.write(`${path}/dist/${name}`, "");
  for (const [held, done, signal] of [
    ["c", 2, "SIGKILL"],
    ["d", 3, "SIGTERM"],
  ] as const) {
    await using runner = project.start(["--release", "--resume"]);
    for await (const line of lines(runner.stderr)) if (line === `[${done} of 4 files]`) break;
    await until("the tests wait", async () => (await isHeld(project, held)) && (await isHeld(project, "d")));
    runner.kill(signal);
    await until(
      "they have ended",
      async () => !(await isHeld(project, held)) && !(await isHeld(project, "d")),
    );
    rmSync(`${path}/dist/${held}`);
    for (const journal of readdirSync(`${path}/dist/test/runs`))
      appendFileSync(`${path}/dist/test/runs/${journal}`, '\n{"file":"d.test.ts","ms":1');
  }
  const resumed = await project.run(["--resume", "--release"]);
  expect(
    project
      .loaded()
      .map((name) => name[0])
      .join(""),
  ).toBe("abbccddd");
  expect(await Bun.file(`${path}/dist/seeds`).text()).toMatch(/^(\d+ )\1\1$/);
  for (const { exitCode, report } of [resumed, await project.run(["--release"])]) {
    expect(report).toEndWith("\nfailed: b.test.ts: fails\n3 passed, 1 failed, 1 skipped");
    expect(exitCode).toBe(1);
  }
});

test("only a run of the same tree, seed and arguments is continued", async () => {
  using project = await sampleProject({ "a.test.ts": passing });
  const runsAgain = async (args: string[] = ["--resume"], env = {}): Promise<boolean> => {
    expect((await project.run(args, env)).report).toEndWith("\n1 passed, 0 failed, 0 skipped");
    return project.loaded().length > 0;
  };
  expect([await runsAgain([]), await runsAgain(), await runsAgain([])]).toEqual([true, false, true]);
  expect(await runsAgain(["--resume", "-t", "passes"])).toBe(true);
  expect(await runsAgain(["--resume"], { CONVERGE_LEDGER_TEST_SEED: "5" })).toBe(true);
  expect(await runsAgain(["--resume"], { CONVERGE_LEDGER_TEST_RELEASE: "1" })).toBe(true);
  for (const name of ["a.test.ts", "untracked.ts"]) {
    appendFileSync(`${project.path}/${name}`, "\n");
    expect(await runsAgain()).toBe(true);
  }
  await outputOf(["git", "add", "."], { cwd: project.path });
  expect(await runsAgain()).toBe(false);
});

test("a result from an edited tree is not kept", async () => {
  using project = await sampleProject({
    "a.test.ts": passing + onlyAtFirst('fs.writeFileSync("edit", "");'),
  });
  expect((await project.run([])).report).toContain("The checkout has changed");
  rmSync(`${project.path}/edit`);
  await project.run(["--resume"]);
  expect(project.loaded()).toHaveLength(2);
});

test("a file that passes alone is called flaky, and fails the run however often it is continued", async () => {
  using project = await sampleProject({ "a.test.ts": passing, "b.test.ts": passing + onlyAtFirst(failing) });
  for (const args of [[], ["--resume"]]) {
    const { exitCode, report } = await project.run(args);
    expect(report).toEndWith("\nflaky, passes alone: b.test.ts: fails\n2 passed, 1 failed, 0 skipped");
    expect(exitCode).toBe(1);
  }
});

test.each([
  ["does not load", 'throw new Error("wrong");', /^failed: 1\.test\.ts: \(unhandled error\)/m],
  ["exits with 0", "process.exit(0);", /^failed: 1\.test\.ts: a process ended early/m],
  [
    "crashes once",
    onlyAtFirst("process.kill(process.pid, 9);"),
    /^flaky.*SIGKILL, in one of .* 1\.test\.ts/m,
  ],
])("a file that %s fails the run, and the others of its process are counted", async (_, text, named) => {
  const files = Object.fromEntries(Array.from({ length: 16 }, (_, at) => [`${at}.test.ts`, passing]));
  using project = await sampleProject({ ...files, "1.test.ts": text });
  const { exitCode, report } = await project.run([]);
  expect(report).toMatch(named);
  expect(report).toEndWith("\n15 passed, 1 failed, 0 skipped");
  expect(exitCode).toBe(1);
});

test("an interrupted run shows the output of the files that have not ended", async () => {
  using project = await sampleProject({ "a.test.ts": failing + heldBy("a"), "b.test.ts": passing });
  await Bun.write(`${project.path}/dist/a`, "");
  await using runner = project.start([]);
  await until("the test waits", () => isHeld(project, "a"));
  runner.kill("SIGKILL");
  expect(await runner.stderr.text()).toMatch(/unfinished: a\.test\.ts\n[^]*\(fail\) fails/);
});

test("a name that no test has fails the run", async () => {
  using project = await sampleProject({ "a.test.ts": passing, "b.test.ts": failing });
  expect(await project.run(["-t", "passes"])).toMatchObject({ exitCode: 0 });
  expect(await project.run(["-t", "nothing"])).toMatchObject({ exitCode: 1 });
});

test("a test that a shared module declares counts for the file that loads it", async () => {
  using project = await sampleProject({ "a.test.ts": 'import "./shared.ts";', "b.test.ts": "" });
  await Bun.write(`${project.path}/shared.ts`, `import { test } from "bun:test"; ${passing}`);
  expect((await project.run([])).report).toEndWith("\n1 passed, 0 failed, 0 skipped");
});

test("the durations of a finished run can be recorded, for the files that have passed", async () => {
  using project = await sampleProject({ "a.test.ts": passing, "b.test.ts": failing });
  const path = `${project.path}/${timingsFile}`;
  await Bun.write(path, JSON.stringify({ files: { "b.test.ts": -1, "gone.test.ts": 1 } }));
  await project.run([]);
  project.loaded();
  await project.run(["--resume", "--update-timings"]);
  expect(project.loaded()).toEqual([]);
  expect(Object.fromEntries(readTimings(path))).toEqual({ "a.test.ts": expect.any(Number), "b.test.ts": -1 });
});

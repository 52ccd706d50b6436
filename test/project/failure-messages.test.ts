import { expect, test } from "bun:test";
import { failureMessage, messagesToRepeat } from "../../scripts/test-run/failure-messages.ts";
import { sampleProject } from "./sample-project.ts";

test("a run repeats the messages of both attempts before its counts, also when it is continued", async () => {
  using project = await sampleProject({
    "flaky.test.ts": `import { until } from ${JSON.stringify(import.meta.resolve("../support/until.ts"))};
      test("waits", async () => {
        if (fs.existsSync("dist/flaky")) return;
        fs.writeFileSync("dist/flaky", "");
        let nowMs = 0;
        performance.now = () => nowMs;
        await until("a sign", () => { nowMs += 1; throw new Error("saw <none>"); }, 1);
      });`,
    "differs.test.ts": `test("fails", () => {
      fs.appendFileSync("dist/attempts", "I");
      throw new Error("attempt " + fs.readFileSync("dist/attempts"));
    });`,
    "hangs.test.ts": 'test("hangs", () => new Promise(() => {}), 1);',
    "broken.test.ts": 'throw new Error("does not load");',
  });
  const { report } = await project.run([]);
  const resumed = await project.run(["--resume"]);
  const ending = resumed.report.slice(resumed.report.indexOf("\n"));
  expect(report).toEndWith(ending);
  expect(ending).toContain("flaky.test.ts: waits\n  Error: Waited 1 ms in vain: a sign\n  saw <none>\n");
  expect(ending).toMatch(/\ndiffers\.test\.ts: fails\n {2}Error: attempt I\n +at .*differs\.test\.ts:\d+/);
  expect(ending).toContain("\nalone: differs.test.ts: fails\n  Error: attempt II\n");
  expect(ending.match(/hangs\.test\.ts: hangs\n {2}test timed out/g)).toHaveLength(1);
  expect(ending).toContain("broken.test.ts: (unhandled error)\n  Error: does not load\n");
  expect(ending).toEndWith("\n0 passed, 4 failed, 0 skipped");
});

test("a long message keeps its beginning and its end", () => {
  const text = Array.from({ length: 100 }, (_, at) => `line ${at}`).join("\n");
  expect(failureMessage("name", text)).toMatch(
    /^name\n {2}line 0\n[^]*line 19\n {2}\[60 lines left out\]\n {2}line 80\n[^]*line 99$/,
  );
});

test.each([1, 10, 500])("%d huge messages fit into the end of a log", (count) => {
  const message = failureMessage("name", `${"x".repeat(5000)}\n`.repeat(100));
  const repeated = messagesToRepeat(Array.from({ length: count }, () => message));
  expect(repeated.filter((text) => text.startsWith("name\n"))).toHaveLength(Math.min(count, 10));
  expect(repeated.join("\n").length).toBeLessThan(8200);
});

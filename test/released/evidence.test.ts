import { expect, test } from "bun:test";
import type { Exchange } from "../../scripts/record-release/calls.ts";
import type { Verification } from "../../scripts/record-release/recording.ts";
import { builtExecutable } from "../support/built-executable.ts";
import { startServerProcess } from "../support/server-process.ts";
import { expectAnswers, expectSuccess } from "./expectations.ts";
import { expectFrozenVerdicts } from "./frozen-verdicts.ts";
import { filesOf, readJson, versions, versionsSince } from "./releases.ts";

async function expectVerified(folder: string): Promise<void> {
  for (const { args, output } of readJson(`${folder}/commands.json`) as Verification[])
    expect(JSON.parse(await expectSuccess(folder, args))).toMatchObject(output);
}

test.each([...versions])("evidence of %s proves what it proved then", async (version) => {
  using files = await filesOf(version);
  await expectVerified(`${files.path}/directory/evidence`);
});

test.each(versionsSince("0.2.0"))(
  "evidence that a witness of %s has cosigned meets its policy",
  async (version) => {
    using files = await filesOf(version);
    await expectVerified(`${files.path}/witness`);
  },
);

test.each(versionsSince("0.2.0"))(
  "a witness of %s keeps its key, and remembers what it has cosigned",
  async (version) => {
    using files = await filesOf(version);
    const folder = `${files.path}/witness`;
    await using witness = await startServerProcess({
      data: `${folder}/data`,
      flags: ["--witness-logs", `${folder}/logs`],
    });
    await expectAnswers(witness, readJson(`${folder}/answers.json`) as Exchange[]);
  },
);

test("the executable has the frozen readers of 0.4.0", async () => {
  await expectFrozenVerdicts([await builtExecutable()]);
});

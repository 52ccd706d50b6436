import { describe, expect, test } from "bun:test";
import type { Exchange } from "../../../scripts/record-release/calls.ts";
import type { Verification } from "../../../scripts/record-release/recording.ts";
import { recordWitness } from "../../../scripts/record-release/witness.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { expectAnswers } from "../expectations.ts";
import { readJson } from "../releases.ts";
import { current, lacksPrevious, needsPrevious, previous } from "./releases.ts";

describe.skipIf(lacksPrevious)(`${previous.version} with a witness of this checkout ${needsPrevious}`, () => {
  test("it remembers what that has cosigned, and verifies the evidence", async () => {
    using directory = temporaryDirectory();
    const folder = directory.path;
    using scratch = temporaryDirectory();
    await recordWitness(current, folder, scratch.path);

    await using witness = await previous.serve(`${folder}/data`, ["--witness-logs", `${folder}/logs`]);
    await expectAnswers(witness, readJson(`${folder}/answers.json`) as Exchange[]);
    for (const { args, output } of readJson(`${folder}/commands.json`) as Verification[])
      expect(JSON.parse(await previous.runIn(folder, args))).toMatchObject(output);
  });
});

import { expect, test } from "bun:test";
import { chosenFiles } from "../../scripts/test-run/chosen-files.ts";
import { testOptions } from "../../scripts/test-run/options.ts";

async function filesOf(...args: string[]): Promise<string[]> {
  return await chosenFiles(testOptions(args));
}

test("the value of a flag is no pattern", () => {
  expect(testOptions(["-t", "a=b c", "rpc", "--shard", "2/3", "--only-failures", "--all"])).toMatchObject({
    tier: "long",
    patterns: ["rpc"],
    shard: { index: 2, count: 3 },
    passedOn: ["-t=a=b c", "--only-failures"],
  });
});

test("a file is named by a part of its path, or by all of it", async () => {
  const file = "test/project/test-arguments.test.ts";
  expect(await filesOf("ject/test-arg", `./${file}`, import.meta.path)).toEqual([file]);
});

test("the shards have every file once", async () => {
  const shards = await Promise.all([1, 2, 3].map((index) => filesOf("--all", `--shard=${index}/3`)));
  expect(shards.flat().toSorted()).toEqual(await filesOf("--all"));
  expect(shards).not.toContainEqual([]);
});

test.each([
  ["--shard=4/3", "write --shard=1/3"],
  ["--shard=0/3", "write --shard=1/3"],
  ["-t", "needs a value"],
  ["--coverage", "give it to `bun test` itself"],
  ["no-such-file", 'no test file has "no-such-file"'],
])("%s is refused", async (arg, message) => {
  await expect(filesOf(arg)).rejects.toThrow(message);
});

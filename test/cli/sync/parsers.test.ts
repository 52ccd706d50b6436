import { writeFileSync } from "node:fs";
import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { badLine, TranscriptFile } from "../../../src/cli/hook/transcript-file.ts";
import { inPieces } from "../../../src/cli/import/tool-outputs.ts";
import { quoted } from "../../../src/cli/mcp-host-config.ts";
import { excludedBy } from "../../../src/cli/sync/hook-exclusions.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";

test("the pieces of an output are short and well-formed, and add up to it", async () => {
  const texts = fc.string({ unit: fc.constantFrom("a", " ", "\n", "😀"), size: "medium" });
  await fc.assert(
    fc.property(texts, fc.integer({ min: 2, max: 9 }), (text, lengthMax) => {
      const pieces = [...inPieces(text, lengthMax)];
      expect(pieces.join("")).toBe(text);
      expect(pieces.every((piece) => piece.isWellFormed() && piece.length <= lengthMax)).toBeTrue();
    }),
  );
});

test("the exclusions of a printed setting are read back", async () => {
  await fc.assert(
    fc.property(fc.array(fc.string().map((name) => `/${name}`)), (folders) => {
      const flags = folders.map((folder) => `--exclude ${quoted(folder)}`);
      expect(excludedBy(`converge-ledger hook claude ${flags.join(" ")} --recent 5`)).toEqual(folders);
    }),
  );
});

test("lines keep their numbers, torn or not, in any number of zstd frames", async () => {
  using folder = temporaryDirectory();
  const path = `${folder.path}/rollout.jsonl.zst`;
  const rows = fc.array(fc.record({ length: fc.nat(3000), isTorn: fc.boolean() }), { minLength: 1 });
  await fc.assert(
    fc.property(rows, async (lines) => {
      const texts = lines.map(
        ({ length, isTorn }) => `{"text":"${"é".repeat(length)}${isTorn ? "" : '"}'}\n`,
      );
      writeFileSync(path, Buffer.concat(texts.map((text) => Bun.zstdCompressSync(text))));
      using file = await TranscriptFile.open(path);
      const read = await Array.fromAsync(file.records(), ({ line, notice }) => [line, notice === badLine]);
      expect(read).toEqual(lines.map(({ isTorn }, index) => [index + 1, isTorn]));
    }),
    { numRuns: 20 },
  );
});

test("a compressed transcript that is cut off keeps its whole lines", async () => {
  using folder = temporaryDirectory();
  const path = `${folder.path}/rollout.jsonl.zst`;
  writeFileSync(path, Bun.zstdCompressSync('{"type":"session_meta"}\n{"a":12345}\n').subarray(0, -4));
  using file = await TranscriptFile.open(path);
  expect(await Array.fromAsync(file.records())).toEqual([{ line: 1, json: '{"type":"session_meta"}' }]);
});

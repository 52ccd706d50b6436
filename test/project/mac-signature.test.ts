import { expect, test } from "bun:test";
import { readFileSync, writeFileSync } from "node:fs";
import { removeStaleMacSignature } from "../../scripts/steps/mac-signature.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";

const [x64, arm64] = [0x01000007, 0x0100000c];

/** Returns a Mach-O file whose __LINKEDIT segment has 64 bytes of symbols at 256, followed by the signature if it has one. */
function machO(cpu: number, signatureBytes: number): Buffer {
  const words = (...values: number[]): Uint8Array => new Uint8Array(Uint32Array.from(values).buffer);
  const isSigned = signatureBytes > 0;
  const commands = Buffer.concat([
    words(0xfeedfacf, cpu, 3, 2, isSigned ? 2 : 1, isSigned ? 88 : 72, 0, 0),
    words(0x19, 72),
    Buffer.from("__LINKEDIT".padEnd(16, "\0")),
    words(0, 1, 4096, 0, 256, 0, 64 + signatureBytes, 0, 1, 1, 0, 0),
    isSigned ? words(0x1d, 16, 320, signatureBytes) : words(),
  ]);
  return Buffer.concat([
    Buffer.concat([commands], 256),
    Buffer.alloc(64, "y"),
    Buffer.alloc(signatureBytes, "s"),
  ]);
}

async function afterRemoval(file: Buffer): Promise<Buffer> {
  using directory = temporaryDirectory();
  const path = `${directory.path}/program`;
  writeFileSync(path, file);
  await removeStaleMacSignature(path);
  return readFileSync(path);
}

test("an executable for x64 Macs becomes the same as one that was never signed", async () => {
  expect(await afterRemoval(machO(x64, 100))).toEqual(machO(x64, 0));
});

test.each([
  ["for arm64 Macs", machO(arm64, 100)],
  ["without a signature", machO(x64, 0)],
  ["for Linux", Buffer.from("\u007FELF".padEnd(64, "\0"))],
])("an executable %s stays as it is", async (_, file) => {
  expect(await afterRemoval(file)).toEqual(file);
});

test("bytes after the signature fail the build, and are not cut off", async () => {
  const file = Buffer.concat([machO(x64, 100), Buffer.from("program")]);
  expect(await afterRemoval(file).catch(String)).toContain("cannot remove the code signature");
});

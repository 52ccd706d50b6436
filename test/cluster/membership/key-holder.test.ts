import { afterAll, beforeEach, describe, expect, test } from "bun:test";
import {
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { savedText } from "../../support/saved-text.ts";
import { nodeCipher, readGossipKeys, writeGossipKeys } from "../../../src/cluster/membership/key-holder.ts";
import {
  decodeKeyMessage,
  encodeKeyMessage,
  type KeyMessage,
} from "../../../src/cluster/membership/key-rounds.ts";
import { base64 } from "../../../src/core/base64.ts";
import { asError, LedgerError } from "../../../src/core/errors.ts";
import { unhex } from "../../../src/core/hex.ts";
import { limits } from "../../../src/core/limits.ts";

const root = mkdtempSync(join(tmpdir(), "gossip-keys-"));
let directory = "";
let path = "";

beforeEach(() => {
  directory = mkdtempSync(join(root, "keys-"));
  path = join(directory, "gossip.keys");
});

afterAll(() => rmSync(root, { recursive: true }));

function key(bytes: number, fill: number): Uint8Array {
  return new Uint8Array(bytes).fill(fill);
}

function failure(reason: string, pattern: RegExp): unknown {
  return expect.objectContaining({
    constructor: LedgerError,
    code: "FAILED_PRECONDITION",
    message: expect.stringMatching(pattern),
    facts: { reason, value: path, remedy: expect.stringMatching(/./) },
  });
}

function write(text: string): void {
  writeFileSync(path, text, { mode: 0o600 });
}

const secret = base64(key(32, 201));

describe("readGossipKeys()", () => {
  test("gives the keys in their order, each once", () => {
    write(
      `# made by keygen\n\n${base64(key(32, 1))}\r\n  ${base64(key(16, 2))}\t\n#${base64(key(16, 9))}\n` +
        `${base64(key(24, 3))}\n${base64(key(32, 1))}`,
    );
    expect(readGossipKeys(path)).toEqual([key(32, 1), key(16, 2), key(24, 3)]);
  });

  test.each(Object.entries(savedText))("reads a file with %s", (_, save) => {
    writeFileSync(path, save(`# made by keygen\n${base64(key(32, 1))}\n${base64(key(16, 2))}\n`), {
      mode: 0o600,
    });
    expect(readGossipKeys(path)).toEqual([key(32, 1), key(16, 2)]);
  });

  test.each([
    ["nothing", "", /it has no key/],
    ["comments alone", "# none\n\n#\n", /it has no key/],
    ["something else", `${secret}\n# x\nsecret?\n`, /line 3 is not base64/],
    ["a key with text after it", `${secret} # mine`, /line 1 is not base64/],
    ["a key without its padding", secret.replace("=", ""), /line 1 is not base64/],
    ["a key that is too short", `${secret}\n${base64(key(15, 201))}`, /line 2 has 15 bytes, not 16, 24, 32/],
    ["an empty key", "====", /line 1 is not base64/],
    [
      "too many keys",
      Array.from({ length: limits.gossipKeysMax + 1 }, (_, fill) => base64(key(16, fill))).join("\n"),
      /it has 17 keys, more than 16/,
    ],
    ["too many bytes", `${secret}\n${"\n".repeat(limits.gossipKeyFileBytesMax)}`, /more than 65536/],
  ])("refuses %s, and shows no key", (_, text, pattern) => {
    write(text);
    let error: unknown;
    try {
      readGossipKeys(path);
    } catch (reason) {
      error = reason;
    }
    expect(error).toEqual(failure("GOSSIP_KEYS_INVALID", pattern));
    const shown = `${Bun.inspect(error)} ${asError(error).stack}`;
    for (const line of text.split("\n").filter((other) => other.length > 8))
      expect(shown).not.toContain(line);
  });

  test.each([0o644, 0o604, 0o622, 0o601])("refuses a file of mode %o, like ssh", (mode) => {
    write(secret);
    chmodSync(path, mode);
    expect(() => readGossipKeys(path)).toThrow(failure("GOSSIP_KEYS_EXPOSED", /has mode 0\d\d\d/));
    chmodSync(path, 0o400);
    expect(readGossipKeys(path)).toHaveLength(1);
  });

  test("says that there is no file", () => {
    expect(() => readGossipKeys(path)).toThrow(failure("GOSSIP_KEYS_UNREADABLE", /cannot be read: ENOENT/));
  });

  test("refuses what is no file, without waiting for it", () => {
    expect(Bun.spawnSync(["mkfifo", "-m", "600", path]).exitCode).toBe(0);
    expect(() => readGossipKeys(path)).toThrow(failure("GOSSIP_KEYS_INVALID", /it is no file/));
    rmSync(path);
    mkdirSync(path);
    expect(() => readGossipKeys(path)).toThrow(failure("GOSSIP_KEYS_INVALID", /it is no file/));
  });

  test("follows links, which is how secrets are mounted", () => {
    writeFileSync(join(directory, "data"), secret, { mode: 0o400 });
    symlinkSync("data", path);
    expect(readGossipKeys(path)).toEqual([key(32, 201)]);
  });
});

describe("writeGossipKeys()", () => {
  test("makes a file that is read back, for its owner only", () => {
    const keys = [key(16, 255), key(24, 0), key(32, 7)];
    writeGossipKeys(path, keys);
    expect(readGossipKeys(path)).toEqual(keys);
    expect(statSync(path).mode & 0o777).toBe(0o600);
    expect(readdirSync(directory)).toEqual(["gossip.keys"]);
  });

  test("replaces a file as a whole, and what a change that was cut off has left", () => {
    write(`${secret}\n${"# long\n".repeat(100)}`);
    const { ino } = statSync(path);
    writeFileSync(`${path}.new`, "half a ke", { mode: 0o644 });
    writeGossipKeys(path, [key(16, 1)]);
    expect(readGossipKeys(path)).toEqual([key(16, 1)]);
    expect(statSync(path).ino).not.toBe(ino);
    expect(statSync(path).mode & 0o777).toBe(0o600);
    expect(readdirSync(directory)).toEqual(["gossip.keys"]);
  });

  test.each([
    ["a link", (): void => symlinkSync("data", path), /it is a link/],
    ["a read-only file", (): void => chmodSync(path, 0o400), /it is read-only/],
    ["a directory", (): void => mkdirSync(path), /it is no file/],
  ])("leaves %s as it is", (kind, make, pattern) => {
    writeFileSync(kind === "a read-only file" ? path : join(directory, "data"), secret, { mode: 0o600 });
    make();
    const before = readdirSync(directory);
    expect(() => writeGossipKeys(path, [key(16, 1)])).toThrow(failure("GOSSIP_KEYS_UNWRITABLE", pattern));
    expect(readdirSync(directory)).toEqual(before);
    expect(readFileSync(kind === "a read-only file" ? path : join(directory, "data"), "latin1")).toBe(secret);
  });

  test.skipIf(process.getuid?.() !== 0)("keeps owner, group and mode of the file (needs root)", () => {
    writeGossipKeys(path, [key(32, 1)]);
    chownSync(path, 65_534, 7);
    chmodSync(path, 0o640);
    writeGossipKeys(path, [key(32, 2)]);
    expect(statSync(path)).toMatchObject({ uid: 65_534, gid: 7, mode: 0o100640 });
  });

  test("says that a directory cannot be written", () => {
    path = join(directory, "missing", "gossip.keys");
    expect(() => writeGossipKeys(path, [key(16, 1)])).toThrow(
      failure("GOSSIP_KEYS_UNWRITABLE", /cannot be changed: ENOENT/),
    );
    path = join("/proc", "gossip.keys");
    expect(() => writeGossipKeys(path, [key(16, 1)])).toThrow(
      failure("GOSSIP_KEYS_UNWRITABLE", /cannot be changed/),
    );
    expect(existsSync(path)).toBe(false);
  });

  test("writes no keyring that could not be read again", () => {
    expect(() => writeGossipKeys(path, [])).toThrow("assertion failed");
    expect(() => writeGossipKeys(path, [key(15, 1)])).toThrow("assertion failed");
    expect(existsSync(path)).toBe(false);
  });
});

/** Test cases 4, 10 and 16 of "The Galois/Counter Mode of Operation (GCM)", McGrew and Viega, appendix B. */
const published = [
  {
    key: "feffe9928665731c6d6a8f9467308308",
    ciphertext:
      "42831ec2217774244b7221b784d0d49ce3aa212f2c02a4e035c17e2329aca12e21d514b25466931c7d8f6a5aac84aa051ba30b396a0aac973d58e091",
    tag: "5bc94fbc3221a5db94fae95ae7121a47",
  },
  {
    key: "feffe9928665731c6d6a8f9467308308feffe9928665731c",
    ciphertext:
      "3980ca0b3c00e841eb06fac4872a2757859e1ceaa6efd984628593b40ca1e19c7d773d00c144c525ac619d18c84a3f4718e2448b2fe324d9ccda2710",
    tag: "2519498e80f1478f37ba55bd6d27618c",
  },
  {
    key: "feffe9928665731c6d6a8f9467308308feffe9928665731c6d6a8f9467308308",
    ciphertext:
      "522dc1f099567d07f47f37a32a84427d643a8cdcbfe5c0c97598a2bd2555d1aa8cb08e48590dbb3da7b08b1056828838c5f61e6393ba7a0abcc9f662",
    tag: "76fc6ece0f4e1768cddf8853bb2d551b",
  },
];
const nonce = bytes("cafebabefacedbaddecaf888");
const plain = bytes(
  "d9313225f88406e5a55909c5aff5269a86a7a9531534f7da2e4c303d8a318a721c3c0c95956809532fcf0e2449a6b525b16aedf5aa0de657ba637b39",
);
const additional = bytes("feedfacedeadbeeffeedfacedeadbeefabaddad2");
const none = new Uint8Array(0);

describe("nodeCipher", () => {
  test.each(published)("seals and opens the published case of key $key", ({ key, ciphertext, tag }) => {
    const sealed = bytes(ciphertext + tag);
    expect(nodeCipher.seal(bytes(key), nonce, plain, additional)).toEqual(sealed);
    expect<Uint8Array>(
      Uint8Array.from(nodeCipher.open(bytes(key), nonce, sealed, additional) ?? none),
    ).toEqual(plain);
  });

  const key = bytes(published[0]?.key ?? "");

  test("seals nothing as a tag", () => {
    const sealed = nodeCipher.seal(key, nonce, none, none);
    expect(sealed).toHaveLength(16);
    expect(nodeCipher.open(key, nonce, sealed, none)).toHaveLength(0);
  });

  test("opens nothing that is damaged, cut off, or sealed otherwise", () => {
    const sealed = nodeCipher.seal(key, nonce, plain, additional);
    for (const index of [0, 30, sealed.length - 1]) {
      const damaged = sealed.slice();
      damaged[index] = (damaged[index] ?? 0) ^ 1;
      expect(nodeCipher.open(key, nonce, damaged, additional)).toBeUndefined();
    }
    for (const length of [0, 15, 16, sealed.length - 1])
      expect(nodeCipher.open(key, nonce, sealed.subarray(0, length), additional)).toBeUndefined();
    expect(nodeCipher.open(key, nonce, sealed, none)).toBeUndefined();
    expect(
      nodeCipher.open(
        key,
        nonce.map((byte) => byte ^ 1),
        sealed,
        additional,
      ),
    ).toBeUndefined();
    expect(
      nodeCipher.open(
        key.map((byte) => byte ^ 1),
        nonce,
        sealed,
        additional,
      ),
    ).toBeUndefined();
  });

  test("keeps nothing of its arguments", () => {
    const input = plain.slice();
    const sealed = nodeCipher.seal(key, nonce, input, additional);
    const copy = sealed.slice();
    input.fill(0);
    expect(sealed).toEqual(copy);
    const opened = nodeCipher.open(key, nonce, sealed, additional) ?? none;
    sealed.fill(0);
    expect<Uint8Array>(Uint8Array.from(opened)).toEqual(plain);
  });

  test("takes a key of another length for a mistake of this program", () => {
    expect(() => nodeCipher.seal(key.subarray(1), nonce, plain, none)).toThrow("assertion failed");
    expect(() => nodeCipher.open(key.subarray(1), nonce, plain, none)).toThrow("assertion failed");
  });
});

function bytes(text: string): Uint8Array {
  return unhex(text) ?? none;
}

const keyBytes = Uint8Array.from({ length: 32 }, (_, index) => 7 * index);

test.each([
  ["an array", keyBytes],
  ["a Buffer, as it comes from a connection", Buffer.from(keyBytes)],
])("A key travels as it is, be it %s", (_, key) => {
  const message = { kind: "request", round: "r", from: "a", request: { operation: "add", key } } as const;
  const read: KeyMessage = { ...message, request: { operation: "add", key: keyBytes } };
  expect(decodeKeyMessage(encodeKeyMessage(message))).toEqual(read);
});

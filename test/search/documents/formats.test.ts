import { expect, test } from "bun:test";
import { unpacked } from "../../../src/readers/formats/langgraph/msgpack.ts";
import { entryWith, hitsOf } from "./entries.ts";

const order = { id: "alpha", type: "bravo", role: "charlie", status: "delta", content: "echo" };

test.each<[string, Record<string, string>]>([
  ["item:message", {}],
  ["item:bravo", { sdk: "python" }],
  ["marker", {}],
  ["message:1", { run: "7" }],
  ...["record", "run", "event", "snapshot", "head", "effect:1", "save"].map(
    (key): [string, Record<string, string>] => [key, { run: "7" }],
  ),
  ["event", { follows: "1" }],
  ["created", { follows: "0" }],
  ["snapshot", { through: "1" }],
  ["0123456789abcdef0123456789abcdef", { session: "7" }],
  ["note", { kind: "item", version: "2" }],
  ["summary:python", {}],
])("a plain entry with the key %s and the metadata %j keeps all its words", (key, metadata) => {
  const entry = entryWith(order, key, metadata);
  for (const word of [...Object.values(order), key, ...Object.values(metadata)])
    expect(hitsOf(word, [entry, entry])).toHaveLength(2);
});

test("an entry with further metadata is plain, though its key and payload are those of an adapter", () => {
  const message = { role: "user", content: "tea" };
  expect(hitsOf("user", [entryWith(message, "item:message", { sdk: "python" })])).toEqual([]);
  expect(hitsOf("user", [entryWith(message, "item:message", { sdk: "python", shop: "7" })])).toHaveLength(1);
});

test("an excerpt of a framework's entry has no base64, and a long hash stays a word", () => {
  const image = Uint8Array.from({ length: 256 }, (_, at) => at).toBase64();
  const hash = "0123456789abcdef".repeat(8);
  const entry = entryWith({ text: "tea", image, hash }, "value::notes:abcdefgh");
  expect(hitsOf("tea", [entry])).toEqual([`notes: tea · hash: ${hash}`]);
});

test("msgpack that is cut off, too deep or too long has no value", () => {
  const nested = (depth: number) => Uint8Array.from([...new Uint8Array(depth).fill(0x91), 1]);
  const ones = (count: number) =>
    Buffer.concat([Buffer.from(`dd${count.toString(16).padStart(8, "0")}`, "hex"), Buffer.alloc(count, 1)]);
  expect(unpacked(nested(2))).toEqual([[1]]);
  expect(unpacked(ones(1000))).toHaveLength(1000);
  const broken = ["", "c1", "a374", "ddffffffff01", "dbffffffff", "d5070101"].map((hex) =>
    Buffer.from(hex, "hex"),
  );
  for (const bytes of [...broken, nested(1000), ones(200_001)]) expect(unpacked(bytes)).toBeUndefined();
});

import { expect, test } from "bun:test";
import { create } from "@bufbuild/protobuf";
import type { Get } from "../../console/context/stretch.ts";
import { Transcript } from "../../console/context/transcript.ts";
import { ConversationReader } from "../../src/readers/formats/conversation-reader.ts";
import { PlainReader } from "../../src/readers/formats/plain/reader.ts";
import { erasesMetadataName, erasureKey } from "../../src/core/erasure.ts";
import { encodeUtf8 } from "../../src/core/utf8.ts";
import { type Entry, EntrySchema } from "../../src/gen/converge/context/v1/context_pb.ts";

const said = (sequence: number, content: string): Entry =>
  create(EntrySchema, {
    sequence: BigInt(sequence),
    payload: encodeUtf8(JSON.stringify({ role: "user", content })),
    contentHash: encodeUtf8(content),
  });
const history = (letters: string): Entry[] => Array.from(letters, (letter, index) => said(index + 1, letter));

/** Returns a function that updates a transcript of `stored`, with room for 6 entries, and gives its texts. */
function follow(stored: Entry[]): { transcript: Transcript; read: (isInDoubt?: boolean) => Promise<string> } {
  const get: Get = async function* ({ after = 0n, before = 0n, newestFirst, limit }) {
    const range = stored.filter(({ sequence }) => sequence > after && sequence < before);
    yield* await Promise.resolve((newestFirst ? range.reverse() : range).slice(0, limit));
  };
  const transcript = new Transcript({
    get,
    openReader: () => new ConversationReader(() => new PlainReader()),
    bound: { entries: 3, bytes: 5e5 },
  });
  const read = async (isInDoubt?: boolean): Promise<string> => {
    await transcript.update(BigInt(stored.length), isInDoubt);
    const parts = transcript.state.value?.conversation.messages.flatMap((message) => message.parts) ?? [];
    return parts.map((part) => (part.kind === "text" ? part.text : "")).join("");
  };
  return { transcript, read };
}

test("a conversation that outgrows the reader begins again at its newest entries", async () => {
  const stored = history("ab");
  const { transcript, read } = follow(stored);
  const shown = [await read()];
  for (const letter of "cdefgh") {
    stored.push(said(stored.length + 1, letter));
    shown.push(await read());
  }
  expect(shown.join(" ")).toBe("ab abc abcd abcde abcdef efg efgh");
  expect(transcript.state.value?.after).toBe(4n);
});

test("large metadata does not cost the newest message", async () => {
  const metadata = { note: "a".repeat(400_000) };
  const { read } = follow(history("abc").map((entry) => ({ ...entry, metadata })));
  expect(await read()).toBe("bc");
});

test("another history replaces the conversation, whatever its length", async () => {
  const stored = history("ab");
  const { read } = follow(stored);
  await read();
  for (const letters of ["xy", "pqr", "z"]) {
    stored.splice(0, Infinity, ...history(letters));
    expect(await read(true)).toBe(letters);
  }
});

test("a message leaves when its erasure is recorded, and its tombstone comes later", async () => {
  const stored = history("ab");
  const { transcript, read } = follow(stored);
  await read();
  stored.push(
    create(EntrySchema, {
      sequence: 3n,
      key: erasureKey,
      payload: encodeUtf8('{"from":1,"to":1}'),
      metadata: { [erasesMetadataName]: "1 1" },
    }),
  );
  expect([await read(), transcript.state.value?.erasing]).toEqual(["b", 1]);
  stored[0] = create(EntrySchema, { sequence: 1n, erased: { reason: "on request" } });
  expect([await read(), transcript.state.value?.erasing]).toEqual(["b", 0]);
  expect(transcript.state.value?.entries.get(1n)?.erased?.reason).toBe("on request");
});

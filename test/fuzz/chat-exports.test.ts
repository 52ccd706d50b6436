/** Any tree of ChatGPT's export, with cycles and odd contents, gives each message at most once, and can be read. */

import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { conversationsShape } from "../../src/readers/formats/plain/import.ts";
import { PlainReader } from "../../src/readers/formats/plain/reader.ts";

const id = fc.constantFrom("a", "b", "c", "d", "missing", null);
const odd = fc.oneof(fc.jsonValue({ maxDepth: 1 }), fc.array(fc.string()));
const type = fc.constantFrom("text", "thoughts", "reasoning_recap", "code", "unknown", null);
const content = fc.record({ content_type: type, parts: odd, thoughts: odd, text: odd }, { requiredKeys: [] });
const author = fc.record({ role: fc.constantFrom("user", "assistant", "tool", 7) });
const message = fc.record({ author, content, recipient: id, create_time: odd, metadata: odd });
const nodes = fc.array(fc.record({ parent: id, message }), { maxLength: 4 });

test("a tree gives one branch", async () => {
  await fc.assert(
    fc.property(nodes, id, (list, current) => {
      const mapping = Object.fromEntries(
        list.map((node, at) => ["abcd".charAt(at), { ...node, message: { ...node.message, id: `m${at}` } }]),
      );
      const json = JSON.stringify({ id: "chat", mapping, current_node: current });
      const drafts = [...conversationsShape("folder", new Map())(json)];
      expect(new Set(drafts.map(({ fields }) => fields.text("id"))).size).toBe(drafts.length);
      const reader = new PlainReader();
      for (const [at, draft] of drafts.entries()) {
        const metadata = { ...draft.metadata, id: draft.fields.text("id") ?? "" };
        reader.add({ ...draft, metadata, sequence: BigInt(at + 1), timeNs: 1n });
      }
      expect(reader.history().messages.filter(({ dropped }) => dropped)).toEqual([]);
    }),
    { numRuns: 300, seed: 1 },
  );
});

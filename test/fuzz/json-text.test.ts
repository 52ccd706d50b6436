/** Whatever text comes, it is looked through as JSON.parse reads it. */

import { expect, test } from "bun:test";
import { ConnectError } from "@connectrpc/connect";
import * as fc from "fast-check";
import { LedgerError } from "../../src/core/errors.ts";
import { AppendBatchRequestSchema } from "../../src/gen/converge/ledger/v1/ledger_pb.ts";
import { jsonTrouble } from "../../src/api/rpc/incoming/json-message.ts";
import { checkJson } from "../../src/api/rpc/incoming/message-check.ts";

/** A JSON text, and whether one of its objects has a name twice. */
interface Written {
  readonly text: string;
  readonly repeats: boolean;
}

const letters = fc.string({ unit: fc.constantFrom("a", '"', "\\", ",", "{", "]", "é", "\n"), maxLength: 3 });
/** A text in JSON, some of whose characters are escaped without need. */
const quoted = fc.tuple(letters, fc.boolean()).map(([value, isEscaped]) => ({
  value,
  text: isEscaped
    ? `"${Array.from(value, (letter) => `\\u${letter.charCodeAt(0).toString(16).padStart(4, "0")}`).join("")}"`
    : JSON.stringify(value),
}));
const blank = fc.constantFrom("", " ", "\n");

const { tree } = fc.letrec<{ tree: Written }>((tie) => ({
  tree: fc.oneof(
    { maxDepth: 4 },
    fc
      .oneof(quoted, fc.constantFrom({ text: "null" }, { text: "-1.5e3" }))
      .map(({ text }) => ({ text, repeats: false })),
    fc.tuple(fc.array(tie("tree"), { maxLength: 3 }), blank).map(([items, gap]) => ({
      text: `[${items.map(({ text }) => text).join(`${gap},${gap}`)}]`,
      repeats: items.some(({ repeats }) => repeats),
    })),
    fc.tuple(fc.array(fc.tuple(quoted, tie("tree")), { maxLength: 4 }), blank).map(([pairs, gap]) => ({
      text: `{${pairs.map(([name, { text }]) => `${gap}${name.text}${gap}:${gap}${text}`).join(",")}}`,
      repeats:
        new Set(pairs.map(([name]) => name.value)).size < pairs.length ||
        pairs.some(([, { repeats }]) => repeats),
    })),
  ),
}));

test("jsonTrouble() finds every name that an object has twice, and no other", async () => {
  await fc.assert(
    fc.property(tree, ({ text, repeats }) => {
      JSON.parse(text);
      expect([text, jsonTrouble(Buffer.from(text))?.kind === "repeated"]).toEqual([text, repeats]);
    }),
    { numRuns: 5000 },
  );
});

test("checkJson() returns a message or refuses it, whatever comes", async () => {
  const piece = fc.constantFrom(
    ...Array.from('{}[]:,"\\\n'),
    "null",
    "1e9",
    '"entries"',
    '"payload"',
    '"aGk="',
    '"Context-ID"',
    "\u00e9",
  );
  await fc.assert(
    fc.property(fc.array(piece, { maxLength: 30 }), (pieces) => {
      let message: object | undefined;
      try {
        ({ message } = checkJson(Buffer.from(pieces.join("")), AppendBatchRequestSchema));
      } catch (error) {
        expect(error instanceof ConnectError || error instanceof LedgerError).toBe(true);
        return;
      }
      expect(message).toMatchObject({ $typeName: AppendBatchRequestSchema.typeName });
    }),
    { numRuns: 5000 },
  );
});

/** The quick ways of the readers give what their plain rules give. */

import { expect, test } from "bun:test";
import * as fc from "fast-check";
import type { Message, Part } from "../../src/readers/message.ts";
import { pairsOf } from "../../src/readers/pairs.ts";
import { looksRandom } from "../../src/readers/twins/step-marks.ts";

const seeded = { seed: 1, numRuns: 2000 };

test("an id looks random if its words change four times between digits, small letters and capitals", async () => {
  const unit = fc.constantFrom(..."azAZ09_-é".split(""));
  const property = fc.property(
    fc.string({ unit, maxLength: 14 }),
    fc.constantFrom(0, 250),
    (end, padding) => {
      const id = "_".repeat(padding) + end;
      const words = id.slice(0, 256).split(/[^\da-z]+/i);
      const changes = words.flatMap((word) => word.match(/\d+|[A-Z]?[a-z]+|[A-Z]+/g)?.slice(1) ?? []);
      expect(looksRandom(id)).toBe(id.length >= 8 && changes.length >= 4);
    },
  );
  await fc.assert(property, seeded);
});

test("calls with distinct ids are paired as they are beside a call without an id", async () => {
  const value = new Uint8Array();
  const said = fc.record({
    isCall: fc.boolean(),
    answered: fc.nat(7),
    name: fc.constantFrom("water", "prune"),
    agent: fc.constantFrom(undefined, "gardener"),
    dropped: fc.constantFrom(undefined, undefined, "branch", "removed"),
  });
  const withoutId: Message = {
    role: "assistant",
    parts: [{ kind: "call", id: "", name: "water", arguments: value }],
  };
  const property = fc.property(fc.array(said, { maxLength: 12, size: "max" }), (all) => {
    const messages = all.map(({ isCall, answered, name, agent, dropped }, at): Message => {
      const part: Part = isCall
        ? { kind: "call", id: `${at}`, name, arguments: value }
        : { kind: "result", callId: `${answered}`, name, value: Uint8Array.of(at), isError: false };
      return { role: isCall ? "assistant" : "tool", parts: [part], agent, dropped };
    });
    expect([...pairsOf(messages)]).toEqual([...pairsOf([...messages, withoutId])]);
  });
  await fc.assert(property, seeded);
});

import { expect, test } from "bun:test";
import { PageStates } from "../../../src/answers/page-states.ts";

function keysIn(states: PageStates): string {
  return ["a", "b", "c", "d"].filter((key) => states.get(key) !== undefined).join("");
}

test("the oldest states give way to the bytes of a new one, which is kept whatever its size", () => {
  const states = new PageStates({ bytesMax: 10 });
  states.keep("a", { bytes: 4 });
  states.keep("b", { bytes: 6 });
  expect(keysIn(states)).toBe("ab");
  states.keep("c", { bytes: 1 });
  expect(keysIn(states)).toBe("bc");
  states.keep("d", { bytes: 11 });
  expect(keysIn(states)).toBe("d");
});

test("the number of states is bounded", () => {
  const states = new PageStates({ bytesMax: 10, statesMax: 2 });
  for (const key of ["a", "b", "c"]) states.keep(key, { bytes: 0 });
  expect(keysIn(states)).toBe("bc");
});

test("a state that is taken or replaced gives its room back", () => {
  const states = new PageStates({ bytesMax: 10 });
  states.keep("a", { bytes: 2 });
  states.keep("b", { bytes: 8 });
  expect([states.take("b"), states.take("b")]).toEqual([{ bytes: 8 }, undefined]);
  states.keep("c", { bytes: 8 });
  states.keep("c", { bytes: 4 });
  states.keep("d", { bytes: 4 });
  expect(keysIn(states)).toBe("acd");
});

test("a state expires by the time since it was kept", () => {
  let nowMs = 0;
  const states = new PageStates({
    bytesMax: 10,
    expiry: { clock: { monotonicMs: () => nowMs }, afterMs: 60 },
  });
  states.keep("a", { bytes: 1 });
  nowMs = 60;
  states.keep("b", { bytes: 1 });
  expect(keysIn(states)).toBe("ab");
  nowMs = 61;
  expect(keysIn(states)).toBe("b");
});

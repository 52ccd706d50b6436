import { expect, spyOn, test } from "bun:test";
import { RefusalTrail } from "../../src/record/access/refusal-trail.ts";
import { limits } from "../../src/core/limits.ts";
import { accessContextId } from "../../src/core/own-contexts.ts";
import { refused } from "../../src/core/reasons.ts";
import { entriesOf, ledgerWorld, payloadText } from "../support/ledger-world.ts";
import { callerWith, noCharges } from "./token-world.ts";

const revoked = refused("TOKEN_REVOKED", "revoked");

function trailWorld() {
  const { ledger, clock } = ledgerWorld();
  return {
    ledger,
    clock,
    append: spyOn(ledger, "append"),
    trail: new RefusalTrail(ledger, clock, noCharges),
  };
}

test("a refusal for the server's own trouble is counted and not recorded", () => {
  const { trail, append } = trailWorld();
  trail.note(callerWith([]), refused("ACCESS_UNKNOWN", "unknown"));
  expect([trail.byReason.get("ACCESS_UNKNOWN"), append.mock.calls.length]).toEqual([1, 0]);
});

test("a stopped trail records nothing more", async () => {
  const { trail, append, clock } = trailWorld();
  for (let i = 0; i < 2; i += 1) trail.note(callerWith([]), revoked);
  trail.stop();
  trail.note(callerWith([], { id: "other" }), revoked);
  await clock.advance(60_000);
  expect(append).toHaveBeenCalledTimes(1);
});

test("refusals of at most 1,000 callers are recorded in a minute", () => {
  const { trail, append } = trailWorld();
  for (let i = 0; i <= limits.refusedCallersMax; i += 1) trail.note(callerWith([], { id: `${i}` }), revoked);
  expect(append).toHaveBeenCalledTimes(limits.refusedCallersMax);
});

test("refusals whose entry failed are in the next one", async () => {
  const { trail, append, clock, ledger } = trailWorld();
  append.mockRejectedValueOnce(refused("DISK_FULL", "full"));
  for (let i = 0; i < 3; i += 1) trail.note(callerWith([]), revoked);
  await clock.advance(61_000);
  const records = (await entriesOf(ledger, accessContextId)).map((entry): unknown =>
    JSON.parse(payloadText(entry)),
  );
  expect(records).toMatchObject([{ count: 3 }]);
});

/**
 * A time without one node of a cluster. Writes go on, answers are right or name the node, and no erasure is done before every file
 * has lost its words.
 *
 * @module
 */

import { expect } from "bun:test";
import { createLedgerClient, IncompleteErasureError } from "../../../src/client/index.ts";
import { outageMsMax } from "../../conversations/erasure-model.ts";
import { filesWith } from "../../support/file-contents.ts";
import { until } from "../../support/until.ts";
import type { AbsentNode } from "./deployment.ts";
import type { LedgerModel } from "./ledger-model.ts";
import type { PlannedErasure } from "./notes.ts";
import type { Outage } from "./plan.ts";

export async function liveThrough(
  { erasure: what, end }: Outage,
  model: LedgerModel,
  fail: () => Promise<AbsentNode>,
): Promise<void> {
  await model.chat(4);
  // The node fails right after these, when the other replicas may not know yet that they are committed.
  await Promise.all([model.append(), model.flush()]);
  const node = await fail();
  await model.checkWithout(node);
  await Promise.all([model.append(), model.chat(3)]);
  await model.flush();
  await model.checkWithout(node);

  const [ofNotes, ofChats] = [await model.planErasure("entries"), await model.planErasure(what)];
  expect(filesWith(node.data, "invoice"), "as a control, the files with notes").not.toEqual([]);
  // A repetition finds less to erase, and must not take that for success. Each goes to another node.
  for (const url of node.otherUrls)
    for (const erasure of [ofNotes, ofChats]) {
      const outcome = await until("the erasure is answered", () => attempt(erasure, url), outageMsMax);
      expect(outcome, `the erasure of ${erasure.words.join()} without ${node.name}`).toBe("incomplete");
    }

  await (end === "return" ? node.bringBack() : node.replace());
  const filesOf = ({ words }: PlannedErasure): string[] =>
    node.directories().flatMap((data) => filesWith(data, ...words).map((file) => `${data}/${file}`));
  const [url = ""] = node.otherUrls;
  await until("the erasure is done", async () => (await attempt(ofChats, url)) === "done", outageMsMax);
  expect(filesOf(ofChats), `the files with ${ofChats.words.join()} after their erasure`).toEqual([]);
  await until(
    "an erasure that nobody repeats reaches every file",
    () => filesOf(ofNotes).length === 0,
    outageMsMax,
  );
  await node.untilJoined();
}

async function attempt({ send }: PlannedErasure, url: string): Promise<"done" | "incomplete"> {
  try {
    return (await send(createLedgerClient({ url, onRetry() {} }))) ? "done" : "incomplete";
  } catch (error) {
    if (error instanceof IncompleteErasureError) return "incomplete";
    throw error;
  }
}

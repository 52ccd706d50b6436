/** The row of an id that many users share. */

import { create } from "@bufbuild/protobuf";
import { afterEach, expect, test } from "bun:test";
import { listConversations } from "../../src/answers/list.ts";
import { shares } from "../../src/core/memory-shares.ts";
import { ListConversationsRequestSchema } from "../../src/gen/converge/ledger/v1/conversations_pb.ts";
import { spansOfTurns } from "../conversations/shared-turns.ts";
import { storedSpans } from "../conversations/written-traces.ts";
import { reportOf } from "../usage/reporting.ts";
import { catalogWorld } from "./catalog-world.ts";
import { storeEntries } from "./entries-call.ts";

const usual = { ...shares };
afterEach(() => void Object.assign(shares, usual));

test.each([
  ["several users", 1],
  ["only the first user", 30],
])("a row whose readable beginning has %s lends nothing to a later one", async (_, firstTurns) => {
  const turns = Array.from({ length: 40 }, (_, at) => ({
    user: `user-${at < firstTurns ? 0 : at}`,
    question: `The bell of flat ${at} is mute.`,
    answer: `Your ticket is ${at}.`,
  }));
  const world = catalogWorld();
  await storeEntries(world.ledger, await storedSpans(spansOfTurns("1", turns)));
  Object.assign(shares, { conversationBytes: 30_000 });
  const listOf = async (user: string): Promise<unknown> =>
    await listConversations(world.call(), create(ListConversationsRequestSchema, { user }));
  const problem = expect.stringContaining("only its beginning was read");
  expect(await listOf("user-0")).toMatchObject({
    conversations: [{ firstQuestion: "The bell of flat 0 is mute.", problem }],
  });
  expect(await listOf("user-39")).toMatchObject({
    conversations: [{ user: "user-39", firstQuestion: "", lastAnswer: "", inputTokens: 0n, problem }],
    gaps: [],
  });
  const { totals, gaps } = await reportOf([world.call()], { user: "user-39" });
  expect([totals?.inputTokens, gaps]).toEqual([undefined, [expect.stringContaining("are missing")]]);
});

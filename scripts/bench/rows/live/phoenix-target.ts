import { until } from "../../../../test/support/until.ts";
import type { Phoenix } from "../../peers/phoenix.ts";
import { sessionsOf } from "../phoenix/questions.ts";
import { protobufRequestOf } from "../span-costs/protobuf.ts";
import type { Listing, Target } from "./target.ts";

const catchUpMsMax = 3_600_000;
const newestFirst = "sort: { col: endTime, dir: desc }";

/** Phoenix acknowledges spans before it stores them, so its lists are exact only after `catchUp`. */
export async function phoenixTarget(phoenix: Phoenix): Promise<Target> {
  const storedSpans = (): Promise<number> => phoenix.project("recordCount");
  let sentSpans = await storedSpans();
  let hasCaughtUp = true;
  const list = async (selection: string): Promise<Listing> => {
    const sessions = await sessionsOf(phoenix, selection);
    const rows = sessions.map(({ sessionId, tokenUsage }) => ({ name: sessionId, tokens: tokenUsage.total }));
    return { rows, isExact: hasCaughtUp };
  };
  return {
    pid: phoenix.pid,
    async deliver({ spans }) {
      if (spans.length === 0) return;
      hasCaughtUp = false;
      sentSpans += spans.length;
      await phoenix.send(protobufRequestOf(spans));
    },
    listOf: (user) => list(`sessionFilterCondition: "user.id == '${user}'"`),
    poll: async () => (await Promise.all([list(newestFirst), phoenix.project("sessionCount")]))[0],
    async catchUp() {
      await until(
        `Phoenix has ${sentSpans} spans`,
        async () => (await storedSpans()) === sentSpans,
        catchUpMsMax,
        1000,
      );
      hasCaughtUp = true;
    },
  };
}

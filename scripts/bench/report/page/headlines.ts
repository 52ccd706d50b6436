import type { Metric, Report, System } from "../data.ts";
import { medianFigure } from "./figures.ts";

/** Returns the main figures, each beside a peer, as phrases for the README. One that was not measured is left out. */
export function headlines(report: Report): readonly string[] {
  const of = (metric: Metric, system?: System): string | undefined => medianFigure(report, metric, system);
  return [
    phrase`${of("tracedTurn")} ms of CPU for a turn among ${of("tracedChats")} running traced chats, with a sidebar and a console asking (Phoenix: ${of("tracedTurn", "phoenix")} ms)`,
    phrase`${of("tracedList")} ms of CPU to list one user's conversations beside running chats (Phoenix: ${of("tracedList", "phoenix")} ms)`,
    phrase`${of("tracedPoll")} ms of CPU for a console's poll beside running chats (Phoenix: ${of("tracedPoll", "phoenix")} ms)`,
    phrase`${of("supervisorTotal500")} ms of CPU for a LangGraph supervisor's turn at 500 messages (PostgresSaver: ${of("supervisorTotal500", "postgresSaver")} ms)`,
  ].filter((text) => text !== undefined);
}

/** A template that is undefined if one of its values is. */
function phrase(texts: TemplateStringsArray, ...values: readonly (string | undefined)[]): string | undefined {
  return values.includes(undefined) ? undefined : String.raw(texts, ...values);
}

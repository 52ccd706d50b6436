import type { Metric, Report, System } from "../data.ts";
import { count, medianFigure } from "./figures.ts";

/** Returns the main figures as phrases, for the top of the page and for the README. One that was not measured is left out. */
export function headlines(report: Report): readonly string[] {
  const { contexts, searchEntries } = report.sizes;
  const of = (metric: Metric, system?: System): string | undefined => medianFigure(report, metric, system);
  return [
    phrase`${of("tracedTurn")} ms of CPU for a turn among ${of("tracedChats")} running traced chats, with a sidebar and a console asking (Phoenix: ${of("tracedTurn", "phoenix")} ms)`,
    phrase`${of("supervisorTotal500")} ms of CPU for a LangGraph supervisor's turn at 500 messages (PostgresSaver: ${of("supervisorTotal500", "postgresSaver")} ms)`,
    phrase`${of("spanRate")} spans a second, ready for search and questions (Phoenix: ${of("spanRate", "phoenix")})`,
    phrase`${of("userInMonth")} ms of CPU to list one user's conversations among ${of("monthConversations")} (Phoenix: ${of("userQuestion", "phoenix")} ms among ${of("tracedConversations")})`,
    phrase`${of("indexedRate")} durable appends a second to ${count(contexts)} contexts with index and catalog keeping up`,
    phrase`${of("oneWriterP50")} ms for one durable append`,
    phrase`${of("searchAll")} ms to search ${count(searchEntries)} entries`,
  ].filter((text) => text !== undefined);
}

/** A template that is undefined if one of its values is. */
function phrase(texts: TemplateStringsArray, ...values: readonly (string | undefined)[]): string | undefined {
  return values.includes(undefined) ? undefined : String.raw(texts, ...values);
}

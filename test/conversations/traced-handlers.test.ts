/** The questions and answers of handlers whose arguments have no usual names, as the decorators of real tracers record them. */

import { describe, expect, test } from "bun:test";
import turns from "../../scripts/trace-recorders/handlers/turns.json" with { type: "json" };
import type { Conversation } from "../../src/readers/conversation.ts";
import { textOf } from "../../src/readers/formats/otel/turns/wording.ts";
import { summaryOf } from "../../src/readers/summary.ts";
import { loadRecording, recordingFiles } from "../recordings/recordings.ts";
import { conversationIn } from "./written-traces.ts";

const handlers = [
  "request-object",
  "positional",
  "printed",
  "with-documents",
  "folded-history",
  "with-examples",
];

function textsOf({ messages }: Conversation, wanted: string): string[] {
  return messages.filter(({ role, fromHistory }) => role === wanted && fromHistory === undefined).map(textOf);
}

describe.each(recordingFiles("handlers"))("$name", (file) => {
  const { contexts } = loadRecording(file);

  test.each(handlers.flatMap((name) => [1, 3].map((length) => [name, length] as const)))(
    "%s, with %i turns",
    async (name, length) => {
      const conversation = await conversationIn(contexts, `otel/shop/${name}-${length}`);
      const own = turns.slice(0, length);
      const answers = own.flatMap(({ answer }) =>
        name === "request-object" ? [answer, `${answer} Anything else?`] : answer,
      );
      expect(textsOf(conversation, "user")).toEqual(own.map(({ question }) => question));
      expect(textsOf(conversation, "assistant")).toEqual(answers);
      expect(summaryOf(conversation)).toMatchObject({
        turns: length,
        firstQuestion: own[0]?.question,
        problem: "",
      });
    },
  );

  test("examples are told from the history that the handler was given", async () => {
    const marked = async (id: string): Promise<string[]> =>
      (await conversationIn(contexts, `otel/shop/${id}`)).messages.flatMap(({ role, fromHistory }) =>
        fromHistory === undefined ? [] : `${role} ${fromHistory}`,
      );
    expect(await marked("with-examples-3")).toEqual(["prompt example", "prompt example"]);
    expect(await marked("with-examples-1")).toEqual(["user turn", "assistant turn"]);
  });
});

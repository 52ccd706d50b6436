import * as sdk from "@openai/agents";
import { assistantMessage, modelResponse, ScriptedModel } from "@openai/agents/testing";

export const summary = { type: "compaction", id: "cmp_1", encrypted_content: "opaque" } as const;

/** Compacts after every turn. The stand-in for OpenAI's API awaits `meanwhile`, and answers with `output`. */
export function compacting(
  underlyingSession: sdk.Session,
  meanwhile?: () => unknown,
  output: readonly object[] = [summary],
  isAutomatic = true,
): sdk.OpenAIResponsesCompactionSession {
  const client = { responses: { compact: async () => (await meanwhile?.(), { output }) } };
  return new sdk.OpenAIResponsesCompactionSession({
    client: client as never,
    underlyingSession,
    compactionMode: "input",
    shouldTriggerCompaction: () => isAutomatic,
  });
}

/** Runs one turn. */
export async function answer(
  session: sdk.Session,
  question: string,
  output: sdk.ModelResponse["output"] = [assistantMessage("Hello", { id: "answer" })],
  meanwhile?: () => unknown,
): Promise<void> {
  const agent = new sdk.Agent({ name: "Gardener", model: new ScriptedModel([modelResponse(output)]) });
  const callModelInputFilter: sdk.CallModelInputFilter = async ({ modelData }) => (
    await meanwhile?.(),
    modelData
  );
  await sdk.run(agent, question, { session, callModelInputFilter });
}

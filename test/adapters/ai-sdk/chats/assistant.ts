// The application's side of a chat: its tools, and its call of the real `streamText`.
import {
  convertToModelMessages,
  jsonSchema,
  stepCountIs,
  streamText,
  type Telemetry,
  tool,
  type ToolSet,
  type UIMessage,
} from "ai";
import { type Hold, type ScriptedModel, scriptedModel } from "./model.ts";

export interface AssistantOptions {
  /** The model; one with an empty script, unless given. */
  readonly scripted?: ScriptedModel;
  /** Integrations that trace each call. */
  readonly integrations?: Telemetry[];
  /** The ids that the application gives to its telemetry. */
  readonly runtimeContext?: Record<string, string>;
}

export interface Assistant extends ScriptedModel {
  /** The names of the server's tools that have begun to run, in order. */
  readonly toolRuns: readonly string[];
  /** Makes the next tool on the server wait. */
  holdNextTool(hold: Hold): void;
  /** The second argument of `respond`. */
  readonly answer: (
    history: readonly unknown[],
    signal?: AbortSignal,
  ) => Promise<ReturnType<typeof streamText>>;
}

/** `weather` runs on the server, `broken` fails there, `pay` needs an approval, and `locate` runs in the page. */
export function createAssistant(options: AssistantOptions = {}): Assistant {
  const { scripted = scriptedModel(), integrations = [], runtimeContext = {} } = options;
  const toolRuns: string[] = [];
  const holds: Hold[] = [];
  const inputSchema = jsonSchema<object>({ type: "object" });
  const serverTool = (name: string, result: () => unknown): ToolSet[string] =>
    tool({
      inputSchema,
      async execute(_input, { abortSignal }) {
        toolRuns.push(name);
        await holds.shift()?.wait(abortSignal);
        return result();
      },
    });
  const tools: ToolSet = {
    weather: serverTool("weather", () => ({ sky: "cloudy", degrees: 14 })),
    broken: serverTool("broken", () => Promise.reject(new Error("the gateway timed out"))),
    pay: serverTool("pay", () => "paid in full"),
    locate: tool({ inputSchema, outputSchema: jsonSchema<string>({ type: "string" }) }),
  };
  const includeRuntimeContext = Object.fromEntries(Object.keys(runtimeContext).map((name) => [name, true]));
  return {
    ...scripted,
    toolRuns,
    holdNextTool: (hold) => void holds.push(hold),
    answer: async (history, signal) =>
      streamText({
        model: scripted.model,
        messages: await convertToModelMessages(history as UIMessage[]),
        tools,
        toolApproval: { pay: "user-approval" },
        stopWhen: stepCountIs(5),
        ...(signal === undefined ? {} : { abortSignal: signal }),
        runtimeContext,
        telemetry: { integrations, includeRuntimeContext },
        onError: () => {},
      }),
  };
}

import type { Finish, Tokens } from "../../message.ts";
import type { AgentEvent } from "./coding-agents/event.ts";
import type { Traffic } from "./traffic.ts";

/** Without contents, so a scan can keep those of a whole trace. */
export interface SpanFacts {
  readonly traceId: string;
  readonly id: string;
  readonly parentId: string;
  /** Tells instrumentations apart: the name of the scope, and the conventions that the span follows. */
  readonly scope: string;
  /** Is known once the span is placed in its trace. */
  readonly service?: string;
  /** As in `span.kind`, or `guardrail` or `evaluator`. */
  readonly kind: string;
  /** True if the span is in no known dialect, and only looks like a model's call. */
  readonly isGuessed: boolean;
  readonly startNs: bigint;
  readonly endNs: bigint;
  readonly isError: boolean;
  /** The span has ended because its run waits for a person. */
  readonly isInterrupted: boolean;
  /** Set for a call of a model that has no status, tokens, finish or response id. */
  readonly hasNoEnding?: true;
  /** Set for a call without tokens or a response id that has only a model, a model and contents, or its kind and no contents. */
  readonly impliedBy?: "model" | "contents" | "kind";
  /** Set if it has only fetched the response of an earlier call. */
  readonly isFetch?: true;
  readonly tool: string | undefined;
  readonly model: string | undefined;
  /** The name that was asked for, if it is another one. */
  readonly requestedModel?: string;
  readonly tokens: Tokens | undefined;
  /** Set if no known name has told them. */
  readonly hasGuessedTokens?: true;
  /** Set if the instrumentation counts the tokens of a stream itself, and does not mark streams. */
  readonly mayEstimateTokens?: true;
  /** The usage that the span of an agent or chain reports. It includes that of the calls below it, if they are traced. */
  readonly ownUsage: Tokens | undefined;
  readonly cost: number | undefined;
  readonly finish: Finish | undefined;
  /** The agent that the span itself names. */
  readonly agentName: string | undefined;
  /** The name by which OpenInference tells applications apart, in place of the service. */
  readonly project: string | undefined;
  /** The response id of a model call, or the id of a tool call. */
  readonly callId: string | undefined;
  /** Set for a call of a model that the AI SDK has streamed. */
  readonly isStreamed?: true;
  readonly loopPart?: LoopPart;
  readonly half?: StreamHalf;
  /** Set for a web request or a database query. */
  readonly traffic?: Traffic;
  /** Set for the records of Claude Code and Codex. */
  readonly agentEvent?: AgentEvent;
}

/** `request`: the span of one request to such a model, so several calls within it are one loop. `tool`: a tool that it may have run. */
export type LoopPart = "request" | "tool";

/** A span that may be a half. Only the other half shows that it is one. */
export interface StreamHalf {
  readonly side: "request" | "outcome";
  /** Tells apart the streams that run at the same time. */
  readonly requestLength: number;
}

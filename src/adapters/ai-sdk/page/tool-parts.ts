import type { PageMessage, ToolCall, ToolPart } from "./sdk.ts";

const waitingStates = new Set(["input-available", "approval-requested"]);
const decidedStates = new Set(["approval-responded", "output-available", "output-error"]);

/** The decisions and tool outputs that the store may not have yet. They are kept apart, because the feed may not even have their calls. */
export class OwnDecisions {
  readonly #parts = new Map<string, ToolPart>();

  note(shown: PageMessage): void {
    for (const [index, part] of shown.parts.entries())
      if (isToolPart(part) && decidedStates.has(part.state)) this.#parts.set(keyOf(shown, index, part), part);
  }

  clear(): void {
    this.#parts.clear();
  }

  /** Returns `stored` itself if none of its calls waits for one of the decisions. */
  addedTo(stored: PageMessage): PageMessage {
    const parts = stored.parts.map((part, index) =>
      isToolPart(part) && waitingStates.has(part.state)
        ? (this.#parts.get(keyOf(stored, index, part)) ?? part)
        : part,
    );
    return parts.every((part, index) => part === stored.parts[index]) ? stored : { ...stored, parts };
  }
}

/** Returns an answer before the last question as its model gets it. A later decision would have no effect. */
export function withSkippedDenied(message: PageMessage): PageMessage {
  const parts = message.parts.map((part) =>
    isToolPart(part) && part.state === "approval-requested"
      ? { ...part, state: "output-denied", approval: { ...part.approval, approved: false } }
      : part,
  );
  return parts.every((part, index) => part === message.parts[index]) ? message : { ...message, parts };
}

/** Returns the calls that wait for an output, as `onToolCall` receives them. */
export function waitingCalls({ parts }: PageMessage): ToolCall[] {
  return parts
    .filter(isToolPart)
    .filter(({ state, providerExecuted }) => state === "input-available" && !providerExecuted)
    .map(({ type, toolCallId, toolName, input }) => ({
      type: "tool-input-available",
      toolCallId,
      input,
      ...(type === "dynamic-tool" ? { toolName, dynamic: true } : { toolName: type.slice("tool-".length) }),
    }));
}

function isToolPart(part: object): part is ToolPart {
  return "toolCallId" in part;
}

function keyOf(message: PageMessage, index: number, { toolCallId }: ToolPart): string {
  return JSON.stringify([message.id, index, toolCallId]);
}

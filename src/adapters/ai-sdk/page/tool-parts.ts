import type { PageMessage, ToolCall, ToolPart } from "./sdk.ts";

const waitingStates = new Set(["input-available", "approval-requested"]);
const decidedStates = new Set(["approval-responded", "output-available", "output-error"]);

/** Returns the stored message with the decisions and tool outputs that only the page has so far, or `stored` itself if there are none. */
export function withOwnDecisions(stored: PageMessage, own: PageMessage | undefined): PageMessage {
  if (own?.id !== stored.id) return stored;
  const parts = stored.parts.map((part, index) => {
    const ownPart = own.parts[index];
    if (!isToolPart(part) || !isToolPart(ownPart) || ownPart.toolCallId !== part.toolCallId) return part;
    return waitingStates.has(part.state) && decidedStates.has(ownPart.state) ? ownPart : part;
  });
  return parts.every((part, index) => part === stored.parts[index]) ? stored : { ...stored, parts };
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

function isToolPart(part: object | undefined): part is ToolPart {
  return part !== undefined && "toolCallId" in part;
}

// The script of a chat page: the block of docs/reference/ai-sdk-streams.md in a React component, with tools and a few probes.
import { projectRoot } from "../../../scripts/steps/project.ts";
import { bundled } from "./bundled.ts";

const sourceWith = (block: string): string => `
import { useChat as useSdkChat } from "@ai-sdk/react";
import * as ai from "ai";
import { createElement as element, useRef } from "react";
import { createRoot } from "react-dom/client";

const { DefaultChatTransport } = ai;
const [chatId, savedMessages] = ["chat", JSON.parse(localStorage.saved ?? "[]")];
Object.assign(globalThis, { errors: [], toolCalls: [], retries: 0, resumes: { answered: 0 } });

const browserFetch = globalThis.fetch;
globalThis.fetch = async (url, init) => {
  const response = await browserFetch(url, init);
  if (url.includes("/stream?")) globalThis.resumes = { answered: resumes.answered + 1, status: response.status };
  return response;
};

function useChat(options) {
  const chat = useSdkChat({
    ...options,
    sendAutomaticallyWhen: (given) =>
      ai.lastAssistantMessageIsCompleteWithToolCalls(given) ||
      ai.lastAssistantMessageIsCompleteWithApprovalResponses(given),
    onToolCall({ toolCall: { toolName: tool, toolCallId } }) {
      toolCalls.push(tool);
      if (tool === "locate") chat.addToolOutput({ tool, toolCallId, output: "Oslo" });
    },
    onError(error) {
      errors.push(error.message);
      options.onError(error);
    },
  });
  return chat;
}

function Page() {
  const setTimeout = (retry) => ((globalThis.retries += 1), globalThis.setTimeout(retry, 100));
  ${block}
  globalThis.chat = chat;
  const parts = chat.messages.filter(({ role }) => role === "assistant").flatMap((message) => message.parts);
  const texts = parts
    .filter(({ type }) => type !== "step-start")
    .map((part) => part.text ?? JSON.stringify(part.output) + (part.approval?.approved ? " approved" : ""));
  const asked = parts.find(({ state }) => state === "approval-requested");
  const approve = () => chat.addToolApprovalResponse({ id: asked.approval.id, approved: true });
  return element(
    "div",
    null,
    element("p", { id: "answer" }, chat.status + ": " + texts.join("|")),
    element("p", { id: "error" }, error?.message),
    asked && chat.status === "ready" && element("button", { onClick: approve }, "Approve"),
  );
}
createRoot(document.querySelector("main")).render(element(Page));
`;

let script: Promise<string> | undefined;

export function pageScript(): Promise<string> {
  return (script ??= bundle());
}

async function bundle(): Promise<string> {
  const manual = await Bun.file(`${projectRoot}/docs/reference/ai-sdk-streams.md`).text();
  const block = /```js\n([^]*?)```/.exec(manual.slice(manual.indexOf("## The page")))?.[1] ?? "";
  return await bundled(sourceWith(block));
}

import { encodeName } from "../../../adapters/names.ts";
import type { FrameworkFormat } from "../format.ts";
import { asObject, firstText, parseJson } from "../values.ts";
import { ClaudeReader } from "./reader.ts";
import { claudeEntry } from "./words.ts";

/** Stands between the context of a session and the rest of a subagent's name. */
const subagents = `/${encodeName("subagents/")}`;

export const claude: FrameworkFormat = {
  recognises: ({ key }) => /^line:(?:user|assistant|attachment|queue-operation)$/.test(key),
  Reader: ClaudeReader,
  wordsOf: claudeEntry,
  layout: {
    ownerOf(contextId) {
      const end = contextId.lastIndexOf("/");
      return end > 0 && contextId.startsWith(subagents, end)
        ? { prefix: contextId.slice(0, end) }
        : undefined;
    },
    candidatesOf: (contextId) => [{ contextId: contextId + subagents, role: "subagent", isPrefix: true }],
    // A list leaves out the transcripts that the caller may not read.
    pointerIn(contextId, { key, payload }) {
      const { toolUseResult } = asObject(key === "line:user" ? parseJson(payload) : undefined);
      const id = firstText(asObject(toolUseResult)["agentId"]) ?? "";
      if (!/^[\w-]{1,64}$/.test(id) || contextId.includes(subagents)) return undefined;
      return { contextId: `${contextId}${subagents}agent-${id}`, role: "subagent" };
    },
  },
};

/**
 * A transcript of the Claude Agent SDK or of Claude Code. A subagent has a transcript of its own, in another context.
 *
 * @module
 */

import { encodeName } from "../../../adapters/names.ts";
import { asObject, firstText, isJsonObject, type JsonObject } from "../../../core/json-values.ts";
import { isWorthKeeping, type Message, type Source, type StoredMessage } from "../../message.ts";
import { StoredLabels } from "../../labels/stored-labels.ts";
import { abridged, type Abridger } from "../abridger.ts";
import { bookkeepingBytes, caveatsOf, globalId } from "../coding-agents.ts";
import type { FormatReader, History, Outcome, StoredValue } from "../format-reader.ts";
import type { FrameworkFormat } from "../format.ts";
import { marked } from "../history-order.ts";
import { bytesOfAll } from "../history/timeline.ts";
import { estimateIn } from "../response/cost.ts";
import { parseJson, timeNsOf } from "../values.ts";
import { Calls, type LineMessages } from "./calls.ts";
import { Edits } from "./edits.ts";
import { isCopy, messagesOf } from "./messages.ts";
import { LongOutputs } from "./long-outputs.ts";
import { toolOutputKey } from "./tool-output.ts";
import { PromptQueue } from "./prompt-queue.ts";
import { relayedCallOf } from "./relayed-calls.ts";
import { claudeEntry, summaryKey } from "./words.ts";
import { codingAgentGuide } from "../sender-guide.ts";

interface Line extends LineMessages {
  readonly parent: Line | undefined;
  /** The nearest prompt among its ancestors. Parallel tool calls fork the chain too, so only prompts tell branches apart. */
  readonly turn: Line | undefined;
  readonly isPrompt: boolean;
}

interface Subagent {
  /** Its type, or its id until a line tells the type. Often only answers do. */
  name: string;
  /** Its lines so far, while they have the id as the name. */
  unnamed: Line[] | undefined;
}

/** Stands between the context of a session and the rest of a subagent's name. */
const subagents = `/${encodeName("subagents/")}`;
/** Large lines that have no message, and are no other line's parent. */
const skippedKey = /^line:(?:file-history-|api-request-)/;

class ClaudeReader implements FormatReader {
  #lineBytes = 0;
  readonly #outputs = new LongOutputs();
  /** By uuid. */
  readonly #lines = new Map<unknown, Line>();
  readonly #subagents = new Map<unknown, Subagent>();
  /** The ids that the results of tools name, but for those that a fork has copied. */
  readonly #started = new Set<string>();
  #isInCopy = false;
  readonly #calls = new Calls();
  readonly #edits = new Edits();
  /** By the id of the response. */
  readonly #relayedCalls = new Map<unknown, StoredMessage>();
  readonly #queue = new PromptQueue();
  /** By the type of the line. */
  readonly #titles = new Map<unknown, string>();
  /** The titles of older versions, by the uuid of a line. That line may be another conversation's. */
  readonly #leafTitles = new Map<unknown, unknown>();
  #lastPrompt: Line | undefined;
  /** From the first line of a subagent's transcript. */
  #agentType: string | undefined;
  readonly #labels = new StoredLabels();
  readonly #abridger: Abridger | undefined;

  constructor(abridger?: Abridger) {
    this.#abridger = abridger;
  }

  get keptBytes(): number {
    return this.#lineBytes + this.#outputs.keptBytes + this.#labels.keptBytes;
  }

  add(value: StoredValue): Outcome {
    // An abridged result needs no more than the preview.
    if (value.key === toolOutputKey) return this.#abridger === undefined ? this.#outputs.add(value) : "read";
    if (summaryKey.test(value.key) || skippedKey.test(value.key)) return "read";
    if (!value.key.startsWith("line:")) return "foreign";
    const json = parseJson(value.payload);
    if (!isJsonObject(json)) return "unreadable";
    const uuid = firstText(json["uuid"]) ?? value.sequence;
    if (this.#lines.has(uuid)) return "read";
    const hasName = this.#noteNames(json);
    this.#noteSubagent(json);
    this.#edits.add(json);
    this.#noteRelayedCall(json, value);
    const isOfQueue = json["type"] === "queue-operation";
    const line = isOfQueue ? this.#queueLine(json, value) : this.#line(json, value);
    this.#lines.set(uuid, line);
    if (line.isPrompt) this.#lastPrompt = line;
    const isWhole = hasName || isOfQueue || (this.#abridger === undefined && line.messages.length > 0);
    this.#lineBytes += isWhole ? value.payload.length : bookkeepingBytes + bytesOfAll(line.messages);
    return "read";
  }

  history(): History {
    const chain = new Set<Line>();
    for (let line = this.#lastPrompt; line !== undefined; line = line.parent) chain.add(line);
    /** A line that does not descend from the chain may be cut off from it by an erased line. */
    const forked = new Set<Line>();
    const messages: StoredMessage[] = [];
    for (const line of this.#lines.values()) {
      const { parent, turn, isPrompt } = line;
      const isFork =
        isPrompt && parent !== undefined && (chain.has(parent) || (turn !== undefined && chain.has(turn)));
      if (!chain.has(line) && (isFork || (parent !== undefined && forked.has(parent)))) forked.add(line);
      for (const message of line.messages)
        if (isWorthKeeping(message) && !this.#queue.repeated.has(message))
          messages.push(marked(this.#outputs.completed(message), forked.has(line) ? "branch" : undefined));
    }
    return {
      messages,
      subagents: [...this.#started].filter((id) => !this.#subagents.has(id)),
      relayedCalls: [...this.#relayedCalls.values()],
      title: this.#title(),
      changedFiles: this.#edits.files.paths,
      project: this.#edits.files.project,
      caveats: [...caveatsOf(messages), ...this.#calls.caveats],
    };
  }

  #line(json: JsonObject, value: StoredValue): Line {
    const { sequence, alsoIn, timeNs: storedAtNs } = value;
    const parent = this.#lines.get(firstText(json["parentUuid"], json["logicalParentUuid"]));
    const subagent = json["isSidechain"] === true ? this.#subagentOf(json) : undefined;
    const agent = subagent?.name;
    const said = messagesOf(json);
    const timeNs = said.length > 0 ? timeNsOf(json["timestamp"]) : undefined;
    const labels = said.length > 0 ? this.#labels.of(value, { release: json["version"] }) : undefined;
    const messages = said.map((message) => ({
      ...abridged(message, this.#abridger),
      agent,
      labels,
      cost: message.role === "assistant" ? (message.cost ?? estimateIn(json)) : undefined,
      durationMs: this.#calls.durationOf(message, json, timeNs),
      originId: originOf(message, json),
      messageId: firstText(json["uuid"]),
      sequence,
      alsoIn,
      timeNs: timeNs ?? storedAtNs,
    }));
    const isInput = json["type"] === "user" && agent === undefined && said[0]?.role !== "tool";
    const isPrompt = isInput && said.some(({ role }) => role === "user" || role === "prompt");
    const line = { parent, turn: parent?.isPrompt ? parent : parent?.turn, isPrompt, messages };
    subagent?.unnamed?.push(line);
    this.#calls.add(json, line, timeNs);
    for (const message of said) this.#queue.see(message);
    return line;
  }

  #noteSubagent(json: JsonObject): void {
    if (json["type"] === "assistant") this.#isInCopy = isCopy(json);
    const id = subagentIdIn(json);
    if (id !== undefined && !this.#isInCopy) this.#started.add(id);
  }

  #noteRelayedCall(json: JsonObject, source: Source): void {
    const call = relayedCallOf(json, source);
    if (call === undefined) return;
    this.#relayedCalls.set(call.responseId, call);
    this.#lineBytes += bytesOfAll([call]);
  }

  #subagentOf({ agentId, attributionAgent }: JsonObject): Subagent {
    const subagent = this.#subagents.get(agentId) ?? { name: firstText(agentId) ?? "subagent", unnamed: [] };
    this.#subagents.set(agentId, subagent);
    const agent = firstText(this.#agentType, attributionAgent);
    if (agent === undefined || subagent.unnamed === undefined) return subagent;
    for (const line of subagent.unnamed)
      line.messages = line.messages.map((message) => ({ ...message, agent }));
    subagent.name = agent;
    subagent.unnamed = undefined;
    return subagent;
  }

  #queueLine(json: JsonObject, source: Source): Line {
    const turn = this.#lastPrompt;
    return { parent: turn, turn, isPrompt: false, messages: this.#queue.add(json, source) };
  }

  /** Tells if the line names the conversation. */
  #noteNames({ type, agentType, customTitle, aiTitle, planContent, summary, leafUuid }: JsonObject): boolean {
    if (type === "agent_metadata") this.#agentType = firstText(agentType);
    if (type === "summary") this.#leafTitles.set(leafUuid, summary);
    const title = firstText(customTitle, aiTitle, firstText(planContent)?.match(/[^#\s].*/)?.[0]);
    if (title !== undefined) this.#titles.set(type, title);
    return type === "summary" || title !== undefined;
  }

  /** The person's title is preferred to the model's, and that to the heading of the plan that the conversation carries out. */
  #title(): string | undefined {
    const [, ofLeaf] = [...this.#leafTitles].findLast(([uuid]) => this.#lines.has(uuid)) ?? [];
    return firstText(
      this.#titles.get("custom-title"),
      this.#titles.get("ai-title"),
      ofLeaf,
      this.#titles.get("user"),
    );
  }
}

export const claude: FrameworkFormat = {
  recognises: ({ key }) => /^line:(?:user|assistant|attachment|queue-operation)$/.test(key),
  Reader: ClaudeReader,
  datesAnswers: true,
  wordsOf: claudeEntry,
  idFolders: 1,
  askingTools: ["AskUserQuestion", "ExitPlanMode"],
  senderGuide: codingAgentGuide,
  copiesOf: () => [],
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
      const id = key === "line:user" ? subagentIdIn(asObject(parseJson(payload))) : undefined;
      if (id === undefined || contextId.includes(subagents)) return undefined;
      return { contextId: `${contextId}${subagents}agent-${id}`, role: "subagent" };
    },
  },
};

function subagentIdIn({ toolUseResult }: JsonObject): string | undefined {
  return firstText(asObject(toolUseResult)["agentId"])?.match(/^[\w-]{1,64}$/)?.[0];
}

/** Some forks give a line a new uuid, and name only the one before. The ids of the provider and of a prompt last through all. */
function originOf({ responseId, parts: [part] }: Message, line: JsonObject): string | undefined {
  const lasting = part?.kind === "result" ? part.callId : line["turnPromptId"];
  return globalId(responseId, lasting, asObject(line["forkedFrom"])["messageUuid"], line["uuid"]);
}

/**
 * The items of the tool `conversation`, in three degrees of detail. An item has the same position in each.
 *
 * @module
 */

import type { Transcript, TranscriptMessage, TranscriptPart } from "../../client/conversations.ts";
import type { Feedback } from "../../client/feedback.ts";
import { flaggedFinishes } from "../../core/finish-text.ts";
import { areSameLabels, type Labels } from "../../core/labels.ts";
import { isCodingAgent } from "../../readers/formats/coding-agents.ts";
import { refField } from "./refs.ts";
import { shown } from "./shown-fields.ts";

export const details = ["talk", "calls", "all"] as const;
export type Detail = (typeof details)[number];

/** `answer` is a text of the agent, `talk` the rest of the talk, and `work` all that is neither these nor a call. */
type Layer = "talk" | "answer" | "call" | "work";

export interface Item {
  readonly position: number;
  readonly layer: Layer;
  readonly fields: { readonly ref?: string };
  readonly text: string;
}

type UnplacedItem = Omit<Item, "position">;

/** Their results are the person's answers. */
const askingTools: ReadonlySet<string> = new Set(["AskUserQuestion", "request_user_input", "ask_user"]);
const argumentsLengthMax = 200;

export function allItemsOf({ messages, generalFeedback, source }: Transcript): Item[] {
  // The transcript of a subagent may be stored without its parent's.
  const hasMainLine = isCodingAgent(source) && messages.some(({ agent }) => agent === "");
  const firstAnswerAt = messages.findIndex(({ role }) => role === "assistant");
  let known: Labels = [];
  const ofMessages = messages.flatMap((message, at) => {
    const isAside = message.sideCall || (hasMainLine && message.agent !== "");
    const layer = isAside ? "work" : layerOfTexts(message, firstAnswerAt < 0 || at < firstAnswerAt);
    const items = itemsOf(message, layer);
    // A turn's labels stand at its question, or else at its first talk.
    const talk = items.find((item) => item.layer === "talk" || item.layer === "answer");
    const hasLabels =
      talk !== undefined && (message.role === "user" || !areSameLabels(message.labels, known));
    if (hasLabels) {
      known = message.labels;
      items[items.indexOf(talk)] = { ...talk, fields: { ...talk.fields, ...shown({ labels: known }) } };
    }
    return [...items, ...message.feedback.map(feedbackItemOf)];
  });
  return [...generalFeedback.map(feedbackItemOf), ...ofMessages].map((item, position) => ({
    ...item,
    position,
  }));
}

export function itemsInDetail(items: readonly Item[], detail: Detail): readonly Item[] {
  if (detail === "all") return items;
  const visible = items.filter(({ layer }) => layer !== "work");
  return detail === "talk"
    ? talkOf(visible)
    : visible.map((item) => (item.layer === "call" ? shortCall(item) : item));
}

function talkOf(items: readonly Item[]): Item[] {
  const talk: Item[] = [];
  let run: Item[] = [];
  for (const item of items) {
    if (item.layer !== "talk") run.push(item);
    else {
      talk.push(...foldedRun(run), item);
      run = [];
    }
  }
  return [...talk, ...foldedRun(run)];
}

/** Takes the agent's calls and texts between two prompts. The calls and the remarks among them become one item. */
function foldedRun(run: readonly Item[]): readonly Item[] {
  const work = run.slice(0, run.findLastIndex(({ layer }) => layer === "call") + 1);
  const [first] = work;
  if (first === undefined) return run;
  const remarks = work.filter(({ layer }) => layer === "answer");
  const fields = {
    ...(remarks[0] ?? first).fields,
    calls: work.length - remarks.length,
    skip: first.position,
  };
  const text = remarks.map((remark) => remark.text.trim()).join("\n");
  return [{ ...first, fields, text }, ...run.slice(work.length)];
}

function shortCall(call: Item): Item {
  const fields = { ...call.fields, skip: call.position };
  const isLong = call.text.length > argumentsLengthMax;
  return {
    ...call,
    fields,
    text: isLong ? `${call.text.slice(0, argumentsLengthMax).toWellFormed()}…` : call.text,
  };
}

/** A summary or a task at the opening stands for talk that the conversation lacks. */
function layerOfTexts({ role }: TranscriptMessage, isOpening: boolean): Layer {
  if (role === "assistant") return "answer";
  if (role === "summary" || role === "task") return isOpening ? "talk" : "work";
  return role === "user" || role === "prompt" ? "talk" : "work";
}

function layerOf({ kind, failed }: TranscriptPart, ofTexts: Layer): Layer {
  if (kind === "gap" || (kind === "notice" && failed)) return "talk";
  if (kind === "call") return "call";
  return kind === "text" ? ofTexts : "work";
}

/** A call is followed by its result. */
function itemsOf(message: TranscriptMessage, ofTexts: Layer): UnplacedItem[] {
  const { context, sequence, role, time, agent, dropped, fromHistory, parts } = message;
  const finish = flaggedFinishes.includes(message.finish) ? message.finish : "";
  if (parts.length === 0 && finish !== "") {
    const facts = shown({ role, kind: "text", time, agent, dropped, finish });
    return [{ layer: ofTexts, fields: { ...refField(context, sequence), ...facts }, text: "" }];
  }
  return parts.flatMap((part): UnplacedItem[] => {
    const { kind, text, name, failed, rejected, result } = part;
    const facts = shown({ name, agent, dropped, fromHistory, failed, rejected });
    const fields = { ...refField(context, sequence), ...shown({ role, kind, time, finish }), ...facts };
    const item = { layer: layerOf(part, ofTexts), fields, text };
    if (result === undefined) return [item];
    const ofResult = { ...refField(result.context, result.sequence), role: "tool", kind: "result", ...facts };
    // A person may refuse a call with words that say what to do instead.
    const isOfPerson = askingTools.has(name) || (rejected && result.text.includes("the user said:"));
    return [item, { layer: isOfPerson ? "talk" : "work", fields: ofResult, text: result.text }];
  });
}

function feedbackItemOf({ context, sequence, message: _message, note, ...rating }: Feedback): UnplacedItem {
  const fields = {
    ...refField(context, sequence),
    ...shown({ role: "feedback", kind: "feedback", ...rating }),
  };
  return { layer: "talk", fields, text: note };
}

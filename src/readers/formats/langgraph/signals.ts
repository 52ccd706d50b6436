/**
 * The errors of a thread, its interrupts and their answers.
 *
 * @module
 */

import { asList, asObject, firstText } from "../../../core/json-values.ts";
import { jsonOf, type Message, type Notice, noticeOf, type ToolCall } from "../../message.ts";
import { contentKeyOf } from "../history-order.ts";
import { pairsOf } from "../../pairs.ts";
import { isCancellation, stopNoticeOf } from "../response/failure-texts.ts";
import type { Slot } from "./slots.ts";
import { graphTask, nodeOf, sendIndexOf, signals, type Step, type Write } from "./steps.ts";
import type { Event } from "./timeline.ts";

/** JavaScript stores a hand-over to the parent graph as an error. */
const controlFlow = /^(?:ParentCommand|GraphInterrupt|GraphBubbleUp)\b/;

export class Signals {
  /** The interrupts of each task, and the latest one of each step. */
  readonly #asked = new Map<string, string[]>();
  readonly #seen = new Set<string>();
  /** The innermost graph that has each notice, or for an error its task. */
  readonly #owners = new Map<string, string>();
  /** The notices that the graphs and tasks around the owner repeat. */
  readonly #echoes = new Set<Message>();
  /** The outermost steps with an error that is no cancellation. */
  readonly #failed = new Set<Step>();

  noticeOf({ step, next, outer }: Event, write: Write): Message | undefined {
    if (write.signal === undefined || isErrorOf(controlFlow, write)) return undefined;
    const isPassed = write.channel === signals.interrupt && next !== undefined;
    const notice = { ...this.#newNotice(step.id, write), ...(isPassed && { isPassed }) };
    const isError = write.channel === signals.error;
    if (isError && !isCancelled(write)) this.#failed.add(outer);
    const owner = isError ? write.task : step.namespace;
    const content = contentKeyOf(notice);
    // Both the graph and its task write an answer, and a task that runs again repeats its interrupt.
    const own = `${step.id} ${owner} ${content}`;
    if (this.#seen.has(own)) return undefined;
    this.#seen.add(own);
    const shared = `${outer.id} ${content}`;
    if (!this.#owners.has(shared)) this.#owners.set(shared, owner);
    if (this.#owners.get(shared) !== owner) this.#echoes.add(notice);
    return notice;
  }

  /** Leaves out the echoes, and makes the error of a tool's task the result of its call. */
  settled(slots: readonly Slot[]): Slot[] {
    // The failure of one task ends the others.
    const causes = slots.filter(
      ({ first: { event } }) => !(this.#failed.has(event.outer) && isCancelled(event.write)),
    );
    return (this.#failed.size > 0 ? withToolFailures(causes) : causes).filter(
      ({ first }) => !this.#echoes.has(first.message),
    );
  }

  #newNotice(stepId: string, write: Write): Message {
    const { channel, task, signal } = write;
    if (isCancelled(write)) return noticeOf(stopNoticeOf(textOf(errorOf(signal))));
    if (channel === signals.error) return noticeOf(`The run failed: ${textOf(errorOf(signal))}`, true);
    if (channel === signals.resume) {
      // A task writes all the answers that it has got. The graph writes the new one.
      const [asker, answers] = task === graphTask ? [stepId, [signal]] : [task, asList(signal)];
      const question = this.#asked.get(asker)?.slice(0, answers.length).at(-1) ?? "";
      return noticeOf(`The run is resumed with: ${textOf(answers.at(-1) ?? signal)}`, false, {
        question,
        isAnswer: true,
        ...approvalIn(answers.at(-1) ?? signal),
      });
    }
    const interrupts = [signal].flat();
    const question = JSON.stringify(interrupts);
    this.#asked.set(stepId, [question]).set(task, [...new Set(this.#asked.get(task)).add(question)]);
    const texts = interrupts.map((interrupt) => textOf(asObject(interrupt)["value"] ?? null));
    return noticeOf(`The run waits for input: ${texts.join(", ")}`, false, {
      question,
      isAnswer: false,
      ...(interrupts.length === 1 && approvalIn(asObject(interrupts[0])["value"])),
    });
  }
}

/** Reads the request or the answer of LangChain's middleware, if it is about one call. An edited call is more than approved. */
function approvalIn(value: unknown): Pick<NonNullable<Notice["pause"]>, "approval"> {
  const { action_requests, actionRequests, decisions } = asObject(value);
  if (asList(action_requests ?? actionRequests).length === 1) return { approval: "asked" };
  const [decision, ...others] = asList(decisions);
  const type = others.length === 0 && asObject(decision)["type"];
  return type === "approve" ? { approval: "approved" } : type === "reject" ? { approval: "rejected" } : {};
}

/** A tool that raises stops the run and leaves no result. Its call would seem to wait. */
function withToolFailures(slots: readonly Slot[]): Slot[] {
  const answered = new Set(pairsOf(slots.map(({ latest }) => latest.message)).values());
  /** The calls of each graph's last answer, by namespace. */
  const lastCalls = new Map<string, ToolCall[]>();
  return slots.map((slot) => {
    const {
      message,
      event: { step, write },
    } = slot.latest;
    if (message.role === "assistant" || message.role === "user")
      lastCalls.set(
        step.namespace,
        message.parts.filter((part) => part.kind === "call"),
      );
    if (write?.channel !== signals.error || isCancelled(write)) return slot;
    const call = callOfTask(write, lastCalls.get(step.namespace) ?? []);
    if (call === undefined || answered.has(call)) return slot;
    answered.add(call);
    const result = {
      kind: "result",
      callId: call.id,
      name: call.name,
      value: jsonOf(errorOf(write.signal)),
      isError: true,
    } as const;
    const wording = { ...slot.first, message: { role: "tool", parts: [result] } };
    return { ...slot, first: wording, latest: wording };
  });
}

/** Agents send each call to a task of its own. A node that runs several tools does not tell which one failed. */
function callOfTask(write: Write, calls: readonly ToolCall[]): ToolCall | undefined {
  const index = sendIndexOf(write);
  if (index !== undefined) return calls[index];
  return calls.length === 1 && /^\w*tool\w*$/i.test(nodeOf(write) ?? "") ? calls[0] : undefined;
}

function isErrorOf(classes: RegExp, write: Write | undefined): boolean {
  return (
    write?.channel === signals.error &&
    classes.test(firstText(asObject(write.signal)["name"], write.signal) ?? "")
  );
}

function isCancelled(write: Write | undefined): boolean {
  if (write?.channel !== signals.error) return false;
  const { name, message } = asObject(write.signal);
  return isCancellation([firstText(name), firstText(message, write.signal)].filter(Boolean).join(": "));
}

function errorOf(signal: unknown): unknown {
  return asObject(signal)["message"] ?? signal;
}

function textOf(detail: unknown): string {
  return firstText(detail) ?? JSON.stringify(detail);
}

/**
 * Turns scripts and notes into timed writes.
 *
 * @module
 */

import type { FeedbackOptions } from "../../client/index.ts";
import type { AgentName, Shop, Step } from "./agents.ts";
import { type Conversation, playScript } from "./conversation.ts";
import { claudeAgentSteps } from "./layouts/claude-agent.ts";
import { langgraphSteps } from "./layouts/langgraph.ts";
import { openaiAgentsSteps } from "./layouts/openai-agents.ts";
import { traceSteps } from "./layouts/traces.ts";
import { SeededRandom } from "./random.ts";
import type { Note, Script } from "./work/script.ts";

const layouts: Readonly<
  Record<AgentName, (conversation: Conversation, random: SeededRandom, isBatched: boolean) => Step[]>
> = {
  support: langgraphSteps,
  billing: openaiAgentsSteps,
  research: claudeAgentSteps,
};

const noteGapMs = 1500;
const feedbackGapMs = 6000;

/** Returns the steps in the order of their times. The seed decides ids and durations. `isBatched` stores each run in one append. */
export function scriptSteps(script: Script, startMs: number, seed: string, isBatched = false): Step[] {
  const random = new SeededRandom(`steps of ${seed}`);
  const conversation = playScript(script, startMs, random);
  return inOrder([
    ...layouts[script.agent](conversation, random, isBatched),
    ...traceSteps(conversation, random),
    ...(script.notes ?? []).map((note, index) =>
      noteStep(note, conversation.endMs + (index + 1) * noteGapMs),
    ),
    ...(script.feedback ?? []).map((feedback) => feedbackStep(conversation, feedback)),
  ]);
}

/** The application passes on a customer's thumb, and the operator writes notes. */
function feedbackStep({ agent, id, endMs }: Conversation, feedback: FeedbackOptions): Step {
  return {
    atMs: endMs + feedbackGapMs,
    run(shop) {
      const author = feedback.note === undefined ? shop[agent].ledger : shop.operator;
      return author.addFeedback(`otel/${agent}-agent/${id}`, feedback);
    },
  };
}

export function noteStep({ agent, context, key, payload, label, causes = [] }: Note, atMs: number): Step {
  return {
    atMs,
    async run(shop) {
      const options = { causes: causes.map((cause) => labelledEntry(shop, cause)) };
      const { entry } = await shop[agent].ledger.append(context, key, payload, options);
      if (label !== undefined) shop.labelled.set(label, `${context}@${entry.sequence}`);
    },
  };
}

export function labelledEntry({ labelled }: Shop, label: string): string {
  const entry = labelled.get(label);
  if (entry === undefined) throw new Error(`the demo has no note with the label "${label}"`);
  return entry;
}

export function inOrder(steps: readonly Step[]): Step[] {
  return steps.toSorted((a, b) => a.atMs - b.atMs);
}

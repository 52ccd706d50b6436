/**
 * One run of the hook.
 *
 * @module
 */

import { resolve } from "node:path";
import { asObject, firstText } from "../../core/json-values.ts";
import { parseJson } from "../../readers/formats/values.ts";
import { memoryDirectory } from "../../system/memory-directory.ts";
import { readAll } from "../../system/tasks/read-all.ts";
import type { CliIo } from "../cli-io.ts";
import type { HookOptions } from "../commands/hook.ts";
import { UsageError } from "../errors.ts";
import { explained, loadTarget, type Target } from "../session.ts";
import type { Tools } from "../tools.ts";
import { type AgentName, agents, type CodingAgent } from "./agents.ts";
import { backlog, storeAll } from "./backlog.ts";
import { isExcluded } from "./excluded.ts";
import { type Note, Notes } from "./notes.ts";
import type { Run } from "./store-transcript.ts";

export interface Hook {
  readonly io: CliIo;
  readonly tools: Tools;
  readonly agent: AgentName;
  readonly options: HookOptions;
  /** Undefined for the local memory. */
  readonly url: string | undefined;
}

type AgentEvent = Record<string, unknown>;

/** After this time a run begins no further work. Each call gets as much. */
const workMs = 4000;
/** Ends even work that cannot be continued later, before the agent kills the hook. */
const runMsMax = 25_000;
const eventBytesMax = 64 * 1024 * 1024;

/** Stores the conversation of the event on standard input, and the backlog. */
export async function runHook(hook: Hook): Promise<void> {
  const { io, agent, options } = hook;
  const { exclude = [], recent, catchUp = false } = options;
  const notes = new Notes(memoryDirectory(), hook.url ?? "local");
  const event = catchUp ? {} : await readEvent(io);
  const { projectVariable = "", hasDraftAtStart }: CodingAgent = agents[agent];
  const folders = [io.env[projectVariable], event["cwd"]].flatMap((folder) => firstText(folder) ?? []);
  const isStart = event["hook_event_name"] === "SessionStart";
  const own = isStart && hasDraftAtStart ? undefined : noteOf(hook, notes, event, folders);
  if (isExcluded(folders, exclude)) return own && notes.remove(own);
  // If anything fails from here on, a later run finds this note.
  if (own !== undefined) notes.save(own);

  await using memory = hook.url === undefined ? await hook.tools.localMemory() : undefined;
  const target = { ...(await loadTarget({ ...io, ...(memory && { memory }) }, options)) };
  if (!catchUp) target.timeoutMs = Math.min(target.timeoutMs, workMs);
  const run = {
    ...runOn(target, hook, catchUp ? Infinity : performance.now() + workMs),
    lineIds: notes.lineIds,
  };
  try {
    const failures = await storeAll(run, notes, backlog(notes, own, exclude, isStart || catchUp));
    if (isStart && recent !== undefined && folders[0] !== undefined) {
      const { recentOutput } = await import("./recent.ts");
      await io.stdout.write(await recentOutput(run, agent, folders[0], recent));
    }
    if (failures.length > 0) throw failures[0];
  } catch (error) {
    throw await explained(error, io, target);
  }
}

function runOn({ url, credentials, timeoutMs }: Target, hook: Hook, lateMs: number): Run {
  const { token, fetch } = credentials;
  // The local memory passes to this process when the one that serves it ends.
  const attemptsMax = hook.url === undefined ? 8 : 2;
  return {
    signal: lateMs < Infinity ? AbortSignal.timeout(runMsMax) : new AbortController().signal,
    isLate: () => performance.now() > lateMs,
    async post(method, request) {
      const response = await fetch(`${url.replace(/\/$/, "")}/${method}`, {
        method: "POST",
        headers: { "content-type": "application/json" },
        body: JSON.stringify(request),
        redirect: "error",
        signal: AbortSignal.timeout(timeoutMs / 4),
      });
      if (!response.ok) throw new Error(`the status is ${response.status}`);
      return await response.json();
    },
    async loadClient() {
      const { uncheckedClient } = await import("../../client/ledger-client.ts");
      return uncheckedClient({ url, token, fetch, timeoutMs, attemptsMax, onRetry() {} });
    },
  };
}

async function readEvent({ stdin }: CliIo): Promise<AgentEvent> {
  // An input that never ends must not hold the agent up.
  const timer = setTimeout(() => stdin.close(), workMs);
  const bytes = !stdin.isTerminal && (await readAll(stdin.bytes(), eventBytesMax).catch(() => undefined));
  clearTimeout(timer);
  const event = asObject(bytes && parseJson(bytes));
  if ("transcript_path" in event) return event;
  throw new UsageError(
    'standard input has no JSON object with "transcript_path"; a coding agent runs this command: see hook --print-config',
  );
}

function noteOf(hook: Hook, notes: Notes, event: AgentEvent, folders: string[]): Note | undefined {
  const path = firstText(event["transcript_path"]);
  if (path === undefined) return undefined;
  const [transcript, subagent] = [resolve(path), firstText(event["agent_transcript_path"])];
  const positions = { ...(subagent && { [resolve(subagent)]: null }), ...notes.find(transcript)?.positions };
  const keepsSecrets = hook.options.keepSecrets === true;
  return { agent: hook.agent, transcript, folders, keepsSecrets, notedAtMs: Date.now(), positions };
}

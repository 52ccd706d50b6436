import { expect } from "bun:test";
import {
  type Answer,
  type Call,
  type Exchange,
  send,
  type Target,
} from "../../scripts/record-release/calls.ts";
import { unpinned } from "../../scripts/record-release/questions.ts";
import { environmentFor } from "../../scripts/record-release/release.ts";
import { runExecutable } from "../support/server-process.ts";
import { until } from "../support/until.ts";

/** Repeats the calls. An answer may have fields that the release did not know, but no further items in a list. */
export async function expectAnswers(server: Target, exchanges: readonly Exchange[]): Promise<void> {
  for (const { call, answer: recorded } of exchanges) {
    const isScan = call.path.endsWith("/ScanEntries");
    const answer = isScan ? withoutHeartbeats(recorded) : pinnedPartOf(call, recorded);
    const given = isScan ? await undelayedScan(server, call, answer) : await completeAnswer(server, call);
    const asked = JSON.stringify(call).slice(0, 300);
    expect(given, asked).toMatchObject(answer);
    // Protobuf's JSON leaves out an empty list.
    expect(listsIn(given.body), asked).toEqual(listsIn(answer.body));
  }
}

/** On a busy machine a search may give up waiting for the embedding of its question. */
export async function completeAnswer(server: Target, call: Call): Promise<Answer> {
  if (!call.path.includes("meaning=true")) return await send(server, call);
  return await until("a search by meaning is complete", async () => {
    const answer = await send(server, call);
    return (answer.body as { complete?: boolean }).complete !== false && answer;
  });
}

/** On a busy machine a scan that has been silent for a second sends a further message. */
async function undelayedScan(server: Target, call: Call, recorded: Answer): Promise<Answer> {
  const countOf = ({ body }: Answer): number => (Array.isArray(body) ? body.length : 0);
  return await until("a scan has no more messages than the release's", async () => {
    const answer = withoutHeartbeats(await send(server, call));
    return countOf(answer) <= countOf(recorded) && answer;
  });
}

/** The release may have been recorded on a busy machine too. */
function withoutHeartbeats(answer: Answer): Answer {
  if (!Array.isArray(answer.body)) return answer;
  return { ...answer, body: answer.body.filter((message) => !Bun.deepEquals(message, {})) };
}

/** Earlier releases have recorded more fields. Up to 0.7.0, a row in a list by label had the numbers of the whole chat. */
function pinnedPartOf({ path }: Call, answer: Answer): Answer {
  const narrowed = /^\/v1\/conversations\?.*\blabel=/.test(path)
    ? ["turns", "inputTokens", "outputTokens", "spend", "started", "ended", "durationMs"]
    : [];
  const text = JSON.stringify(answer, (name, value: unknown) =>
    unpinned.has(name) || narrowed.includes(name) ? undefined : value,
  );
  return JSON.parse(text) as Answer;
}

function listsIn(body: unknown): string[] {
  return ["entries", "contexts"].filter((name) => typeof body === "object" && body !== null && name in body);
}

/** Runs a command of today's executable in a folder, and returns its standard output. */
export async function expectSuccess(cwd: string, args: readonly string[], server?: Target): Promise<string> {
  const env = server === undefined ? {} : environmentFor(server);
  const { code, stdout, stderr } = await runExecutable(args, { cwd, env });
  expect(code, `${args.join(" ")}\n${stdout}${stderr}`).toBe(0);
  return stdout;
}

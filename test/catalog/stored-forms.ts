/**
 * A row with every field, as each revision of the catalog has stored it. Run this file to record the present revision.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { ConversationSummarySchema } from "../../src/gen/converge/ledger/v1/conversations_pb.ts";
import { Keys } from "../../src/indexes/catalog/keys.ts";
import { catalogRevision } from "../../src/indexes/catalog/manifest.ts";
import { copyOf } from "../../src/indexes/catalog/row-body.ts";
import { listedRowOf, writtenRow } from "../../src/indexes/catalog/stored-rows.ts";
import type { ListedRow } from "../../src/readers/rows/row.ts";
import { stepKinds, type StepRow } from "../../src/readers/rows/step-rows.ts";

export interface StoredForm {
  readonly id: string;
  readonly body: string;
  readonly line: string;
  /** The columns, and the keys with the seed 1. */
  readonly columns: Readonly<Record<string, unknown>>;
  /** The values that its own revision has decoded. */
  readonly decoded: object;
}

export const storedFormsPath: string = `${import.meta.dir}/stored-forms.json`;

const trace = `otel/traces/${"0f".repeat(16)}`;
const visual = {
  imageInput: 6,
  imageCached: 7,
  imageOutput: 8,
  videoInput: 9,
  videoCached: 10,
  videoOutput: 11,
};
const terms = { provider: "cloud", tier: "flex", isBilled: true } as const;
const extras = { writtenForAnHour: 1, audioInput: 2, audioCached: 3, audioOutput: 4, webSearches: 5, visual };
/** The types demand a value for each new field. */
const fullStep: Required<StepRow> = {
  contextId: trace,
  sequence: 9,
  requestSequence: 7,
  timeMs: 1_700_000_000_000,
  restNs: 123,
  kind: "model",
  status: "error",
  isRoutine: true,
  tool: "refund",
  model: "model-1",
  modelAlias: "deployment-1",
  agent: "support",
  user: "user-2",
  error: "timed out",
  tokens: { input: 100, output: 20, cached: 30, cacheWritten: 40, reasoning: 5, extras, ...terms },
  cost: 0.25,
  isCostInTotal: true,
  isStopped: true,
  durationMs: Math.PI,
  finish: "length",
  labels: ["release=1.5", "tag=beta"],
  feedback: { up: 1, down: 2, notes: 3 },
  marks: [1, undefined, 3],
  origin: 77,
};
const statuses = ["ok", "error", "pending", "rejected"] as const;
const id = "chats/thread-1";
const excerpts = {
  firstQuestion: "Where is it?",
  lastAnswer: "Here.",
  lastError: "late",
  waitsFor: "approval",
};
const times = { startedAtNs: 1_700_000_000_000_000_000n, endedAtNs: 1_700_000_009_000_000_000n };
const summary = { ...excerpts, ...times, id, user: "user-1", updatedAtNs: 5n, inputTokens: 9n, failed: true };
const line: Required<ListedRow["line"]> = {
  summary: create(ConversationSummarySchema, summary),
  hasTalk: true,
  unread: "entry 4",
  otherTimesMs: [1_700_000_000_500, 1_700_000_000_100],
  changedFiles: ["src/a.ts", "src/b.ts"],
  byUser: [{ ...excerpts, user: "user-2" }],
  titleSetAtNs: 1_700_000_010_000_000_001n,
  runsUntilMs: 1_700_000_129_000,
};
const sample: Required<Omit<ListedRow, "standIn" | "isOutdated">> = {
  kind: "conversation",
  id,
  source: "langgraph",
  users: ["user-1", "user-2"],
  members: [id, `${id}/child`, trace],
  ownsMembers: true,
  probed: ["feedback/thread-1/x"],
  listed: [`${id}/`],
  twins: ["otel/app/thread-1"],
  doubtful: ["otel/other/thread-1"],
  agents: ["support"],
  senders: ["gateway"],
  services: ["app"],
  history: { lastAnswer: 5, repeated: [{ mark: 2 ** 32 - 1, stepCount: 2 }] },
  overlaps: [
    {
      id: "otel/gateway/thread-1",
      contexts: [trace],
      copies: [1, 2],
      additions: [{ position: 0, copy: fullStep }],
      isSameCall: true,
      isWhole: true,
      hasOwnUser: true,
      distanceMs: 40,
    },
  ],
  notices: ["tokens are lacking"],
  gap: { cause: "too-large", text: "only its beginning was read" },
  steps: [
    fullStep,
    ...stepKinds.map((kind, at) => ({
      ...(Object.fromEntries(Object.keys(fullStep).map((name) => [name, undefined])) as unknown as StepRow),
      contextId: "elsewhere",
      sequence: at,
      timeMs: 1_700_000_000_000 - at,
      restNs: 0,
      kind,
      status: statuses[at % statuses.length] ?? "ok",
      isRoutine: false,
      marks: [],
    })),
  ],
  line,
};

export function presentForm(): StoredForm {
  const { body, line: lineBytes, id: _, ...columns } = writtenRow(sample, [], new Keys(1));
  const bytes = { id, body: body.toHex(), line: lineBytes.toHex() };
  return { ...bytes, columns: asJson(columns), decoded: decodedOf(bytes) };
}

export function decodedOf(form: Pick<StoredForm, "id" | "body" | "line">): object {
  const stored = { id: form.id, body: Uint8Array.fromHex(form.body), line: Uint8Array.fromHex(form.line) };
  return asJson({ ...copyOf(listedRowOf({ ...stored, rank: 0n })), isOutdated: undefined });
}

function asJson(value: object): Record<string, unknown> {
  const text = JSON.stringify(value, (_, each: unknown) => (typeof each === "bigint" ? String(each) : each));
  return JSON.parse(text) as Record<string, unknown>;
}

if (import.meta.main) {
  const forms = (await Bun.file(storedFormsPath).json()) as Record<string, StoredForm>;
  const all = { ...forms, [catalogRevision]: presentForm() };
  await Bun.write(storedFormsPath, `${JSON.stringify(all, undefined, 2)}\n`);
}

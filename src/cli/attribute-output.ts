/**
 * The output of the command `attributes`.
 *
 * @module
 */

import type {
  AttributePreview,
  ChangedAttributes,
  RegroupedTraces,
  ServiceAttributes,
} from "../client/attribute-calls.ts";
import { attributesOfConversation } from "../core/attribute-names.ts";
import { attributesCommand } from "../core/attributes-command.ts";
import { quote } from "../core/errors.ts";
import { safeJson } from "../core/utf8.ts";
import { notify } from "./notices.ts";
import type { Session } from "./session.ts";
import { countText, escapeText, row, table, textOrDash } from "./text.ts";

type SampleReading = NonNullable<AttributePreview["before"]>;

const readingRows = {
  conversations: "conversations",
  users: "users",
  questions: "questions",
  answers: "answers",
  modelCalls: "model calls",
  toolCalls: "tool calls",
  tokens: "tokens",
} as const satisfies Record<keyof SampleReading, string>;

export async function printNames(session: Session, services: readonly ServiceAttributes[]): Promise<void> {
  const { io, json } = session;
  const rows = services.flatMap(({ service, prefix, names }) =>
    names.map(({ fact, attribute }) =>
      row([escapeText(service), textOrDash(prefix), wordOf(fact), escapeText(attribute)]),
    ),
  );
  const lines = json
    ? services.map((each) => `${safeJson(each)}\n`)
    : [row(["service", "prefix", "fact", "attribute"]), ...rows];
  await io.stdout.write(lines.join(""));
  for (const { service, prefix } of services.filter(({ needsRegrouping }) => needsRegrouping)) {
    const command = attributesCommand("regroup", { service, prefix });
    await notify(
      session,
      "regroup",
      `traces that are stored already stay in their conversations; to move them: ${command}`,
      { service, prefix },
    );
  }
}

export async function printPreview(session: Session, answer: ChangedAttributes): Promise<void> {
  const { io, json } = session;
  const { traces = 0, matches = [], before, after } = answer.preview ?? {};
  if (json) await io.stdout.write(`${safeJson(answer)}\n`);
  else if (traces > 0 && before !== undefined && after !== undefined) {
    const found = matches.map(({ fact, attribute, records, example }) => [
      wordOf(fact),
      escapeText(attribute),
      String(records),
      textOrDash(example),
    ]);
    const counts = Object.entries(readingRows).map(([name, label]) => [
      label,
      ...[before, after].map((reading) => String(reading[name as keyof SampleReading])),
    ]);
    const heading = [
      `the newest ${countText(traces, "trace", "traces")}`,
      "now",
      answer.service?.needsRegrouping === true ? "after regroup" : "after",
    ];
    const tables = [
      ...(found.length > 0 ? [table([["fact", "attribute", "spans", "newest value"], ...found])] : []),
      table([heading, ...counts]),
    ];
    await io.stdout.write(tables.join("\n"));
  }
  await notify(session, "dry-run", "a dry run: nothing was changed");
}

/** Takes the dry run of `set`. */
export async function warnOfNames(
  session: Session,
  { service: target, preview }: ChangedAttributes,
): Promise<void> {
  const { service = "", names = [] } = target ?? {};
  const { traces = 0, matches = [] } = preview ?? {};
  if (traces === 0) {
    const text = `no trace of the service ${quote(service)} was found that you may read, so the names are not checked`;
    await notify(session, "no-traces", `${escapeText(text)}; "converge-ledger senders" lists the services`);
  }
  for (const { fact, attribute } of traces === 0 ? [] : matches.filter(({ records }) => records === 0)) {
    const isCombined = fact === "conversation" && attributesOfConversation(attribute).length > 1;
    const text = `no span of the newest ${countText(traces, "trace", "traces")} has ${isCombined ? "all of " : ""}${quote(attribute)}`;
    await notify(session, "unused", escapeText(text), { fact, attribute });
  }
  const parts = attributesOfConversation(
    matches.find(({ fact }) => fact === "conversation")?.attribute ?? "",
  );
  const user = names.find(({ fact }) => fact === "user")?.attribute;
  if (parts.some((part) => part === user || /user/i.test(part)))
    await notify(
      session,
      "user-in-id",
      "the user's id becomes a part of the conversation's id, which an erasure does not remove",
    );
}

export function regroupedText({ traces, unnamed, pointers }: RegroupedTraces, isDryRun: boolean): string {
  const all = countText(traces, "trace", "traces");
  const lines = [
    isDryRun
      ? `a dry run: ${all} would be grouped by today's names`
      : `${all} grouped by today's names; ${countText(pointers, "pointer", "pointers")} appended`,
    ...(unnamed > 0
      ? [`without a conversation, and so listed alone: ${countText(unnamed, "trace", "traces")}`]
      : []),
  ];
  return lines.map((line) => `${line}\n`).join("");
}

function wordOf(fact: string): string {
  return escapeText(fact.replaceAll("_", "-"));
}

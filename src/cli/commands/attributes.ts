import type { AttributeOptions, NewAttributes } from "../../client/attribute-calls.ts";
import {
  type NamedFact,
  namedFactList,
  namedFacts,
  namedIn,
  spelledFact,
} from "../../core/attribute-names.ts";
import { quote } from "../../core/errors.ts";
import { safeJson } from "../../core/utf8.ts";
import { type Grammar, serverCommand } from "../command.ts";
import { UsageError } from "../errors.ts";
import { notify } from "../notices.ts";
import type { Session } from "../session.ts";

const factOptions = Object.fromEntries(
  namedFactList.map((fact) => [
    `${flagOf(fact)} <ATTR>`,
    { help: `set: ${namedFacts[fact]}`, parse: nameOf(fact) },
  ]),
);

const grammar = {
  description: "name the attributes in which your spans record users, conversations, messages and calls",
  arguments: [
    ["[ACTION]", "what to do", { choices: ["ls", "set", "remove", "regroup"], default: "ls" }],
    ["[SERVICE]", "the service.name of the spans, as senders lists it"],
    ["[FACT...]", "remove: only these, such as user or input-tokens"],
  ],
  options: {
    ...factOptions,
    "--prefix <PREFIX>": "only for the traces under this prefix, such as acme/otel/; by default for all",
    "--dry-run": "change nothing, and show the effect",
  },
  takesLong: true,
  examples: `
Examples:
  converge-ledger attributes set shop --user app.customer --conversation app.chat --dry-run
  converge-ledger attributes set shop --conversation user.id+session.id
  converge-ledger attributes set shop --question app.request.text --answer app.reply
  converge-ledger attributes regroup shop
  converge-ledger attributes
  converge-ledger attributes remove shop question answer

Names apply to stored spans too. Stored traces stay in their conversations until regroup, which only appends.
ATTR may go on with a path into the attribute's JSON. senders proposes a command from the attributes that it sees.

Text columns, separated by tabs: service, prefix, fact and attribute.`,
} as const satisfies Grammar;

/** `attributes [ls|set|remove|regroup]`. */
export const attributesCommand = serverCommand(grammar, async (session, action, service, facts, given) => {
  const { prefix, dryRun } = given;
  const names: NewAttributes = Object.fromEntries(namedIn(given as NewAttributes));
  if (action !== "set" && Object.keys(names).length > 0) {
    const hint =
      action === "remove" ? `; name the facts after the service: attributes remove SERVICE user` : "";
    throw new UsageError(`the names of attributes go with set only${hint}`);
  }
  if (action !== "remove" && facts.length > 0)
    throw new UsageError(
      `${quote(facts[0] ?? "")} is one argument too many; set takes flags, such as --user ATTR`,
    );
  if (prefix === "") throw new UsageError("--prefix is empty: give one such as otel/, or leave it out");
  if (action === "ls") return await list(session, service, prefix);
  if (service === undefined)
    throw new UsageError(`${action} needs a service; "converge-ledger senders" lists them`);
  const options = { prefix, dryRun, signal: session.signal };
  if (action === "set") await set(session, service, names, options);
  else if (action === "remove") await remove(session, service, { ...options, facts });
  else await regroup(session, service, options);
});

async function list(
  session: Session,
  service: string | undefined,
  prefix: string | undefined,
): Promise<void> {
  const { printNames } = await import("../attribute-output.ts");
  const all = await session.client.attributes.list({ signal: session.signal });
  const found = all.filter(
    (each) => each.service === (service ?? each.service) && each.prefix.startsWith(prefix ?? ""),
  );
  if (found.length > 0) return await printNames(session, found);
  const finding = all.length === 0 ? "you have named no attributes" : "no names match";
  await notify(session, "empty", `${finding}; "converge-ledger senders" proposes some`);
}

async function set(
  session: Session,
  service: string,
  names: NewAttributes,
  options: AttributeOptions,
): Promise<void> {
  if (Object.keys(names).length === 0)
    throw new UsageError(
      `set needs the name of an attribute, such as --user ATTR; "converge-ledger senders" proposes some`,
    );
  const { printNames, printPreview, warnOfNames } = await import("../attribute-output.ts");
  const { attributes } = session.client;
  const tried = await attributes.set(service, names, { ...options, dryRun: true });
  if (options.dryRun === true) await printPreview(session, tried);
  else {
    const { service: row } = await attributes.set(service, names, options);
    await printNames(session, row === undefined ? [] : [row]);
  }
  await warnOfNames(session, tried);
}

async function remove(
  session: Session,
  service: string,
  options: AttributeOptions & { readonly facts: readonly string[] },
): Promise<void> {
  const { printNames, printPreview } = await import("../attribute-output.ts");
  const answer = await session.client.attributes.remove(service, options);
  const { service: row, removed } = answer;
  if (row === undefined || removed.length === 0) {
    const place = options.prefix === undefined ? "without --prefix" : `under ${quote(options.prefix)}`;
    throw new UsageError(
      `${quote(service)} has no such name ${place}; "converge-ledger attributes" lists them`,
    );
  }
  await (options.dryRun === true
    ? printPreview(session, answer)
    : printNames(session, [{ ...row, names: removed }]));
  if (options.dryRun !== true) await notify(session, "removed", "these names are removed");
}

async function regroup(session: Session, service: string, options: AttributeOptions): Promise<void> {
  const { regroupedText } = await import("../attribute-output.ts");
  const { client, io, json } = session;
  const done = await client.attributes.regroup(service, options);
  await io.stdout.write(json ? `${safeJson(done)}\n` : regroupedText(done, options.dryRun === true));
  if (done.traces === 0)
    await notify(
      session,
      "no-traces",
      'the service has no traces; "converge-ledger senders" lists the services',
    );
  if (done.gaps.length > 0) throw new Error(`some traces were not regrouped: ${done.gaps.join("; ")}`);
}

function flagOf(fact: NamedFact): string {
  return `--${spelledFact(fact, "-")}`;
}

/** Any list of a conversation's attributes combines them. */
function nameOf(fact: NamedFact): (text: string, before: unknown) => string {
  return (text, before) => {
    if (text === "") throw new UsageError(`${flagOf(fact)} is empty; "attributes remove" takes a name away`);
    if (fact === "conversation")
      return [...(typeof before === "string" ? [before] : []), ...text.split(",")].join("+");
    if (before !== undefined) throw new UsageError(`${flagOf(fact)} takes one attribute`);
    return text;
  };
}

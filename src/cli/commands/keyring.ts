import { refused } from "../../core/reasons.ts";
import { unbase64 } from "../../core/base64.ts";
import type { LedgerError } from "../../core/errors.ts";
import {
  type GossipKey,
  type GossipKeyFailure,
  type GossipKeyReport,
} from "../../gen/converge/ledger/v1/membership_pb.ts";
import type { CliIo } from "../cli-io.ts";
import { type Grammar, serverCommand } from "../command.ts";
import { InputError, UsageError } from "../errors.ts";
import { keyLines, readText } from "../input.ts";
import { printAnswer } from "../print.ts";
import type { Session } from "../session.ts";
import { countText, escapeText, row } from "../text.ts";

const actions = ["list", "add", "use", "remove"] as const;
type Action = (typeof actions)[number];

const grammar = {
  description: "list or change the keys that encrypt the gossip of the cluster, on every member",
  arguments: [
    ["<ACTION>", "what to do", { choices: actions }],
    ["[KEY]", "add: the key in base64, or - for standard input; use, remove: the id of the key"],
  ],
  examples: `
Examples:
  converge-ledger keyring list
  converge-ledger keygen --gossip -o new.key && converge-ledger keyring add - < new.key
  converge-ledger keyring use 8d9f1c2ab34e5f60
  converge-ledger keyring remove 03a1c2d9e8f70b16

To change the key of a running cluster: add the new one, use it, remove the old one. Each step reaches every member, and
each key is named by its id, as "list" prints it. A key on the command line stays in the shell's history; "-" reads it from
standard input. The exit code is 1 if a member did not follow; repeat the command then.

Text columns, separated by tabs: id, how many members have the key, how many write with it.`,
} as const satisfies Grammar;

/** `keyring list|add|use|remove`: shows and changes the keys that encrypt gossip. */
export const keyringCommand = serverCommand(grammar, async (session, action, key) => {
  const report = await act(session, action, key);
  await printAnswer(session, report, ({ keys }) => keys.map(keyLine).join(""));
  if (report.failures.length > 0) throw incomplete(report.failures);
});

async function act(
  { client, io, signal }: Session,
  action: Action,
  key: string | undefined,
): Promise<GossipKeyReport> {
  if (action === "list") {
    if (key !== undefined) throw new UsageError("list takes no KEY");
    return await client.membership.listGossipKeys({ signal });
  }
  if (action === "add") {
    if (key === undefined)
      throw new UsageError("missing KEY: give the key in base64, or - for standard input");
    return await client.membership.addGossipKey(await readGossipKey(io, key), { signal });
  }
  if (key === undefined) throw new UsageError("missing KEY: give its id");
  if (action === "use") return await client.membership.useGossipKey(key, { signal });
  return await client.membership.removeGossipKey(key, { signal });
}

function keyLine({ id, members, primaryOf }: GossipKey): string {
  return row([escapeText(id), members.length, primaryOf.length]);
}

/** One line a member, after one that says how many. */
function incomplete(failures: readonly GossipKeyFailure[]): LedgerError {
  const count = `${countText(failures.length, "member", "members")} did not do it`;
  const named = failures.map(({ member, error }) => `${escapeText(member)} (${escapeText(error)})`);
  return refused("KEYRING_INCOMPLETE", `${count}: ${named.join(", ")}`, { value: failures.length });
}

const keyLengths: readonly number[] = [16, 24, 32];

/** Returns the key that an argument is, in base64, or that standard input has for "-". No error tells the key. */
async function readGossipKey(io: CliIo, argument: string): Promise<Uint8Array> {
  const keys = argument === "-" ? keyLines(await readText(io, argument)) : [argument];
  const [text = ""] = keys;
  const key = keys.length === 1 ? unbase64(text) : undefined;
  if (key !== undefined && keyLengths.includes(key.length)) return key;
  const expected = 'a key of 16, 24 or 32 bytes in base64, as "converge-ledger keygen --gossip" prints it';
  if (argument === "-") throw new InputError(argument, `it has not ${expected}, and nothing else`);
  throw new UsageError(`KEY is not ${expected}`);
}

import { defineCommand, type Grammar } from "../command.ts";
import { UsageError } from "../errors.ts";
import { loadSettings, serverOptions, settingOptions } from "../options.ts";
import { warnOfPattern } from "../patterns.ts";
import { logChoice, withSession } from "../session.ts";
import { escapeText } from "../text.ts";
import type { LogKeys } from "../../record/proofs/integrity.ts";

const grammar = {
  description: "print the verifier keys of a context, or of the node's log of logs, newest first",
  arguments: [["[CTX]", "the context; without it the log of logs"]],
  options: {
    ...serverOptions,
    "--data <DIR>": "read the key file of this data directory instead of asking a server",
    ...settingOptions("key-file", "log-name", "node-name"),
  },
  examples: `
Examples:
  converge-ledger key
  converge-ledger key demo > demo.vkey
  converge-ledger key demo --data /var/lib/ledger

Without a context you get the key that the server prints when it starts. With it, "converge-ledger verify" checks all that the
node signs. The key of a context is for that context alone, and other verifiers need it. Several lines are the keys before and after a rotation.`,
} as const satisfies Grammar;

/** `key [CTX]`: prints verifier keys. */
export const keyCommand = defineCommand(grammar, async ({ io, tools }, context, options) => {
  if (context === "") throw new UsageError("CTX is empty; leave it out for the log of logs");
  if (options.data !== undefined) {
    const { config } = await loadSettings(io, "server", options);
    const log = await tools.storedKeys(config, context);
    return await io.stdout.write(keysText(log, options.json ?? false));
  }
  await withSession(io, options, async (session) => {
    const { client, json, signal } = session;
    if (context !== undefined) await warnOfPattern(session, context);
    const { origin, verifierKeys } = await client.integrity.verifierKeys(logChoice(context), { signal });
    await io.stdout.write(keysText({ origin, keys: verifierKeys }, json));
  });
});

/** Returns one key a line, as they are given to who verifies, or the JSON form of GetVerifierKeysResponse. */
function keysText({ origin, keys }: LogKeys, json: boolean): string {
  if (json) return `${JSON.stringify({ origin, verifierKeys: keys })}\n`;
  return keys.map((key) => `${escapeText(key)}\n`).join("");
}

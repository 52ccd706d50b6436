import { tokenVariable } from "../../system/config.ts";
import { hostCommand, quoted } from "../mcp-host-config.ts";
import { agents, type CodingAgent } from "./agents.ts";
import { absoluteFolder } from "./excluded.ts";
import type { Hook } from "./run-hook.ts";

/** Prints the setting that makes an agent run the hook with these options. */
export async function printHookConfig({ io, agent, options, url }: Hook): Promise<void> {
  const { exclude = [], keepSecrets, recent } = options;
  const { words, env = {} } = await hostCommand(io, "hook", options, url === undefined);
  const all = [
    ...words,
    agent,
    ...exclude.flatMap((folder) => ["--exclude", absoluteFolder(folder)]),
    ...(keepSecrets ? ["--keep-secrets"] : []),
    ...(recent === undefined ? [] : ["--recent", String(recent)]),
  ];
  // The token's variable has no value here: the hook inherits it from the agent.
  const variables = Object.entries(env).flatMap(([name, value]) => (value ? `${name}=${quoted(value)}` : []));
  const { events, timeout, endTimeout = timeout, settingsFile }: CodingAgent = agents[agent];
  const command = [...variables, ...all.map(quoted)].join(" ");
  const group = (limit: number): object => ({ hooks: [{ type: "command", command, timeout: limit }] });
  const hooks = Object.fromEntries(events.map((event) => [event, [group(timeout)]]));
  hooks["SessionEnd"] = [group(endTimeout)];
  await io.stdout.write(`${JSON.stringify({ hooks }, null, 2)}\n`);
  const token = tokenVariable in env ? `; start the agent with ${tokenVariable}, or give --token-file` : "";
  await io.stderr.write(`add this to ${settingsFile}${token}\n`);
  if (url !== undefined)
    await io.stderr.write(
      'this hook writes to the server, which must be running, and not to the local memory: leave out "memory" before sync and other commands, or print it again without CONVERGE_LEDGER_URL and --url\n',
    );
}

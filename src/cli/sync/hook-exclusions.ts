import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { objectsIn } from "../../readers/formats/words.ts";
import { asObject, firstText } from "../../core/json-values.ts";
import { unlessThrown } from "../../core/unless-thrown.ts";
import type { CliIo } from "../cli-io.ts";
import { agentHomes } from "../hook/agent-homes.ts";
import { type AgentName, agentNames, agents } from "../hook/agents.ts";
import { absoluteFolder } from "../hook/excluded.ts";

const hookCommand = /converge-ledger.* hook\b| hook .*\b(?:claude|codex|gemini) /;
const excludeFlag = /\s--exclude[= ]\s*((?:'[^']*'|"[^"]*"|\\.|[^\s'"\\])+)/g;

/** Returns the absolute folders that any hook excludes. What is kept from one agent's hook is as private in the history of the others. */
export function foldersExcludedByHooks(env: CliIo["env"]): string[] {
  const homes = agentHomes(env);
  return agentNames.flatMap((agent) => hookExclusions(agent, homes[agent])).map(absoluteFolder);
}

/** Returns the folders that the hook in an agent's settings excludes. */
function hookExclusions(agent: AgentName, home: string): string[] {
  const path = join(home, basename(agents[agent].settingsFile));
  const text = unlessThrown(() => readFileSync(path, "utf8")) ?? "";
  if (!text.includes("--exclude")) return [];
  const settings = unlessThrown(() => Bun.JSONC.parse(text));
  if (settings === undefined)
    throw new Error(
      `nothing is stored: ${path} may exclude folders, but is not valid JSON; correct it first`,
    );
  const { hooks } = asObject(settings);
  const commands = Object.values(asObject(hooks))
    .flatMap(objectsIn)
    .flatMap((group) => objectsIn(group["hooks"]))
    .flatMap(({ command }) => firstText(command) ?? []);
  return [...new Set(commands.filter((command) => hookCommand.test(command)).flatMap(excludedBy))];
}

/** Reads the values of `--exclude` as a shell would. */
export function excludedBy(command: string): string[] {
  return Array.from(command.matchAll(excludeFlag), ([, word = ""]) =>
    word.replaceAll(/'([^']*)'|"([^"]*)"|\\(.)/g, "$1$2$3"),
  );
}

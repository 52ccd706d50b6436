import { expect, test } from "bun:test";
import { commandsPage } from "../../scripts/steps/commands-page.ts";
import { projectRoot } from "../../scripts/steps/project.ts";
import { runCli } from "../../src/cli/cli.ts";
import { clientTools } from "../cli/client-tools.ts";
import { memoryIo } from "../support/memory-io.ts";

const page = await commandsPage();
const settings = await Bun.file(`${projectRoot}/docs/reference/configuration.md`).text();
const shared = flagsOf(section("shared-options"));

test("every option in the help of a command is in its section, or in a list that it refers to", async () => {
  const names = captures(await help(), /^ {2}(?!help )([a-z]+) {2}/gm);
  expect(names).toEqual(expect.arrayContaining(["serve", "config", "version"]));
  for (const name of names) {
    const own = section(name);
    const others = /^Also takes .*/m.exec(own)?.[0] ?? "";
    const named = captures(others, /`(--[\w-]+)`/g);
    const linked = captures(others, /\]\(#([a-z-]+)\)/g).map(section);
    const listed = new Set(["--help", ...named, ...flagsOf([own, ...linked].join("\n"))]);
    const isSetting = (flag: string): boolean =>
      others.includes("(configuration.md)") && new RegExp(`^\\| \`${flag}[ \`]`, "m").test(settings);
    const flags = flagsOf(await help(name));
    expect(shared, name).toEqual(expect.arrayContaining(named));
    expect(listed, name).toEqual(new Set(flags.filter((flag) => listed.has(flag) || !isSetting(flag))));
  }
});

async function help(...command: string[]): Promise<string> {
  const io = memoryIo();
  await runCli([...command, "--help"], io, clientTools);
  return io.written.out();
}

function section(anchor: string): string {
  const heading = `${anchor.replaceAll("-", " ")}\n`;
  return page.split(/^## /m).find((text) => text.toLowerCase().startsWith(heading)) ?? "";
}

function flagsOf(text: string): string[] {
  return captures(text, /^ {2}(?:-\w, )?(--[\w-]+)/gm);
}

/** Returns the first group of each match. */
function captures(text: string, pattern: RegExp): string[] {
  return Array.from(text.matchAll(pattern), ([, word = ""]) => word);
}

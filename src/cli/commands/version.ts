import { buildInfo, versionText } from "../build-info.ts";
import { defineCommand, type Grammar } from "../command.ts";

const grammar = {
  description: "print the version",
  options: { "--json": "print JSON" },
} as const satisfies Grammar;

/** `version`: prints what this executable is. */
export const versionCommand = defineCommand(grammar, async ({ io }, options) => {
  await io.stdout.write(options.json ? `${JSON.stringify(buildInfo)}\n` : `${versionText}\n`);
});

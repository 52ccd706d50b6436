/**
 * Records evidence of each kind, and what the release says when it verifies it.
 *
 * @module
 */

import type { Target } from "./calls.ts";
import { contexts, longSizes } from "./content.ts";
import { type Verification, writeJson } from "./recording.ts";
import type { Release } from "./release.ts";

export async function recordEvidence(release: Release, server: Target, folder: string): Promise<void> {
  const save = async (name: string, ...args: string[]): Promise<string> => {
    await Bun.write(`${folder}/${name}`, await release.run(args, server));
    return name;
  };
  const key = ["--key", await save("context.vkey", "key", contexts.long)];
  const nodeKey = ["--key", await save("node.vkey", "key")];
  const growth = ["--from", String(longSizes.merged)];
  const commands = [
    [await save("entry.tlog-proof", "prove", `${contexts.long}@200`), ...key],
    [await save("head.tlog-proof", "prove", contexts.long, "--node"), ...nodeKey],
    [
      ...[
        "--old",
        "../context.checkpoint",
        "--new",
        await save("new.checkpoint", "checkpoint", contexts.long),
      ],
      ...["--proof", await save("growth.json", "prove", contexts.long, ...growth), ...key],
    ],
  ];
  if (release.isAtLeast("0.2.0"))
    await release.run(["export", contexts.partlyErased, `${folder}/export`], server);
  if (release.isAtLeast("0.3.0"))
    commands.push([
      await save("causes.chain", "prove", `${contexts.actions}@2`, "--with-causes"),
      ...nodeKey,
    ]);
  if (release.isAtLeast("0.3.1")) {
    const trace = `otel/traces/${"ab".repeat(16)}`;
    commands.push([await save("conversation.html", "prove", "--conversation", trace), ...nodeKey]);
  }
  await recordVerifications(release, folder, commands);
}

/** Runs `verify` in a folder with each list of arguments. */
export async function recordVerifications(
  release: Release,
  folder: string,
  commands: readonly string[][],
): Promise<void> {
  const verifications: Verification[] = [];
  for (const command of commands) {
    const args = ["verify", ...command, "--json"];
    // Later versions may draw and word a conversation differently.
    const {
      page: _page,
      text: _text,
      ...output
    } = JSON.parse(await release.runIn(folder, args)) as Record<string, unknown>;
    verifications.push({ args, output });
  }
  await writeJson(`${folder}/commands.json`, verifications);
}

/**
 * Records one ledger, in a data directory or in PostgreSQL, over several runs of its server.
 *
 * @module
 */

import { existsSync, readFileSync } from "node:fs";
import { startMockEndpoint } from "../../test/search/meaning/mock-endpoint.ts";
import type { ServerProcess } from "../../test/support/server-process.ts";
import { bringAdminToken } from "./brought-token.ts";
import type { Target } from "./calls.ts";
import { contexts } from "./content.ts";
import { fillConversations } from "./conversations.ts";
import { fillFirst, fillLast, fillSecond, issueTokens, repeatableCommands, type Tokens } from "./fill.ts";
import { embeddingFlags, untilIndexed } from "./indexes.ts";
import { fillLabelledChat } from "./labelled-chats.ts";
import { fillLongLoad } from "./long-load.ts";
import { askAll } from "./questions.ts";
import { type LedgerAnswers, writeJson } from "./recording.ts";
import { type Release, stop } from "./release.ts";
import { fillSharedValues, firstSharingRelease } from "./shared-values.ts";

export interface LedgerRecording {
  /** Gets `answers.json`, the inputs of commands, and checkpoints with their keys. */
  readonly folder: string;
  readonly data: string;
  readonly storeFlags?: readonly string[];
  /** The oldest release that must open the ledger, if that is not the one that writes it. */
  readonly oldestReader?: Release;
  readonly afterFirstEntries?: (server: Target) => Promise<void>;
  readonly afterKill?: () => void;
  readonly beforeLastStop?: (server: Target) => Promise<void>;
}

export async function recordLedger(release: Release, recording: LedgerRecording): Promise<void> {
  const { folder, data, storeFlags = [], oldestReader = release } = recording;
  const sharesValues = oldestReader.isAtLeast(firstSharingRelease);
  const [hasTokens, hasIndexes] = [release.isAtLeast("0.2.0"), release.isAtLeast("0.3.0")];
  using endpoint = startMockEndpoint();
  const flags = hasTokens ? ["--auth", "always"] : [];
  if (hasIndexes) flags.push("--limit", "limited/* overhead=1MiB");
  const serve = (...further: string[]): Promise<ServerProcess> =>
    release.serve(data, [...flags, ...storeFlags, ...further]);
  const targetOf = ({ url }: ServerProcess): Target => ({ url, token: adminTokenIn(data) });
  const indexFlags = hasIndexes ? embeddingFlags(endpoint) : [];
  let tokens: Tokens | undefined;
  {
    // The next run then indexes everything at once, so that there are too few segments for a merge.
    await using server = await serve("--log-interval-ms", "100", ...(hasIndexes ? ["--index", "none"] : []));
    const target = targetOf(server);
    await fillFirst(release, target);
    await recording.afterFirstEntries?.(target);
    await fillSecond(release, target, folder);
    if (release.isAtLeast("0.5.0")) await fillConversations(release, target);
    if (release.isAtLeast("0.6.0")) await fillLabelledChat(release, target);
    if (release.isAtLeast("0.7.0")) await fillLongLoad(release, target);
    if (sharesValues) await fillSharedValues(release, target);
    if (hasTokens) tokens = await issueTokens(release, target);
    await saveCheckpoints(release, target, folder);
    await stop(server);
  }
  const broughtToken = release.isAtLeast("0.7.0")
    ? await bringAdminToken(release, (...tokenFlags) => serve("--index", "none", ...tokenFlags))
    : undefined;
  {
    await using server = await serve(...indexFlags);
    if (hasIndexes) await untilIndexed(targetOf(server));
    await fillLast(targetOf(server));
    await server.kill();
    recording.afterKill?.();
  }
  await using server = await serve(...indexFlags);
  const target = targetOf(server);
  if (hasIndexes) await untilIndexed(target);
  const commands = repeatableCommands(release);
  for (const command of commands) await release.runIn(folder, command, target);
  const exchanges = await askAll(release, target, tokens, broughtToken, sharesValues);
  await writeJson(`${folder}/answers.json`, {
    flags,
    adminToken: target.token,
    tenantToken: tokens?.tenant,
    commands,
    exchanges,
  } satisfies LedgerAnswers);
  await recording.beforeLastStop?.(target);
  await stop(server);
}

function adminTokenIn(data: string): string | undefined {
  const path = `${data}/admin.token`;
  return existsSync(path) ? readFileSync(path, "utf8").trim() : undefined;
}

async function saveCheckpoints(release: Release, server: Target, folder: string): Promise<void> {
  await Bun.write(`${folder}/context.checkpoint`, await release.run(["checkpoint", contexts.long], server));
  await Bun.write(`${folder}/context.vkey`, await release.run(["key", contexts.long], server));
  await Bun.write(`${folder}/node.checkpoint`, await release.run(["checkpoint", "--node"], server));
  await Bun.write(`${folder}/node.vkey`, await release.run(["key"], server));
}

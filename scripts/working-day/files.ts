/**
 * Searches the files of a store for the chats' words.
 *
 * @module
 */

import type { LedgerClient } from "../../src/client/index.ts";
import { fileContents, patternsIn, readFiles } from "../../test/support/file-contents.ts";
import type { PostgresServer } from "../../test/support/postgres-server.ts";
import { type Chat, conversationIdOf, isGone } from "./truth.ts";

export function wordsInDirectory(directory: string, chats: readonly Chat[]): Set<string> {
  return wordsIn(fileContents(directory).values(), chats);
}

/** The manual promises this only after `compact`, and not for the write-ahead log. Long entries are compressed, and so are missed. */
export async function wordsInDatabase(
  { postgres, url, ledger }: { postgres: PostgresServer; url: string; ledger: LedgerClient },
  chats: readonly Chat[],
): Promise<Set<string>> {
  await ledger.compact();
  await postgres.sql("CHECKPOINT");
  const [[oid] = []] = await postgres.sql(
    "SELECT oid FROM pg_database WHERE datname = current_database()",
    url,
  );
  return wordsIn(readFiles(`${postgres.data}/base/${String(oid)}`).values(), chats);
}

/** As a control, the search must find most chats that stay. */
export function fileDifferences(chats: readonly Chat[], words: ReadonlySet<string>): string[] {
  const kept = chats.filter((chat) => !isGone(chat));
  const foundCount = kept.filter(({ word }) => words.has(word)).length;
  return [
    ...chats
      .filter((chat) => isGone(chat) && words.has(chat.word))
      .map((chat) => `${conversationIdOf(chat)} is erased, but a file has its word ${chat.word}`),
    ...(2 * foundCount > kept.length
      ? []
      : [`the files have the words of only ${foundCount} of ${kept.length} chats`]),
  ];
}

function wordsIn(contents: Iterable<Buffer>, chats: readonly Chat[]): Set<string> {
  const patterns = chats.map(({ word }) => Buffer.from(word));
  return new Set(patternsIn(contents, patterns).map(String));
}

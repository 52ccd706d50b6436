import { readFailure } from "../../client/failure.ts";
import type { Session } from "../session.ts";
import { isLongId } from "../../readers/formats/plain/import.ts";

/** Returns the folder `FILE-HASH` below a prefix in which each conversation with a long `id` was stored, by that id. */
export async function earlierFolders(
  { client, signal }: Session,
  prefix: string,
): Promise<Map<string, string>> {
  const folders = new Map<string, string>();
  try {
    for await (const { contextId } of client.list({ prefix, withErased: true, signal })) {
      const [, folder, id = ""] = /^([^/]+-[\da-f]{8})\/(.+)$/.exec(contextId.slice(prefix.length)) ?? [];
      if (folder !== undefined && isLongId(id)) folders.set(id, folder);
    }
  } catch (error) {
    if (readFailure(error).code !== "PERMISSION_DENIED") throw error;
  }
  return folders;
}

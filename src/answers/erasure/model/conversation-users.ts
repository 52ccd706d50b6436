import { usersOf } from "../../../readers/conversation-users.ts";
import type { Start } from "./chat.ts";
import type { ErasurePort } from "./port.ts";
import { unlessFailed } from "./reads.ts";

/** A conversation that cannot be read has none, and can still be erased. */
export async function usersIn(port: ErasurePort, { id, source }: Start): Promise<string[]> {
  if (source === undefined) return [];
  return (
    (await unlessFailed(
      port,
      port.read((outlines) => usersOf(outlines, { id, source })),
    )) ?? []
  );
}

/**
 * `tail 'PREFIX*' --consumer NAME`: prints the entries after a saved position, and moves it.
 *
 * @module
 */

import type { TailOptions } from "./commands/tail.ts";
import { Ended, UsageError } from "./errors.ts";
import { tellErased } from "./notices.ts";
import { EntryPrinter } from "./print.ts";
import type { Session } from "./session.ts";

const terminatedExitCode = 143;

/** An entry counts as handled once it is written to standard output. */
export async function tailConsumer(
  session: Session,
  name: string,
  pattern: string,
  options: TailOptions,
): Promise<void> {
  if (!pattern.endsWith("*"))
    throw new UsageError("--consumer follows all contexts below a prefix: write 'PREFIX*', in quotes");
  const { client, io } = session;
  // Service managers stop a worker with SIGTERM, and its position is to be saved then too.
  const terminated = new AbortController();
  using held = new DisposableStack();
  held.defer(io.onInterrupt(() => terminated.abort(new Ended(terminatedExitCode)), "SIGTERM"));
  const signal = AbortSignal.any([session.signal, terminated.signal]);
  const printer = new EntryPrinter(session, options);
  await client.consume(
    name,
    {
      prefix: pattern.slice(0, -1),
      key: options.key ?? "",
      signal,
      untilCaughtUp: options.follow !== true,
      onNotice: (notice) => printer.tellOfWatch(notice),
      onErased: tellErased(session),
    },
    async ({ contextId, entry }) => {
      await printer.print(entry, contextId);
      await printer.flush();
    },
  );
  signal.throwIfAborted();
}

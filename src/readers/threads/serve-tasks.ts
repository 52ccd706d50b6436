import { noNames } from "../../core/attribute-names.ts";
import { gauge } from "../../core/memory-gauge.ts";
import { KeptReaders } from "../kept-readers.ts";
import { type FromThread, packError, type ToThread } from "./messages.ts";
import { Outbox, type Post } from "./outbox.ts";
import { answerPing } from "./pulse.ts";
import type { AnyTask } from "./reading-task.ts";
import { ServedTask } from "./served-task.ts";
import type { TimeShares } from "./time-shares.ts";

/** Runs tasks on this thread, with kept readers of its own. Returns the function that takes the main thread's messages. */
export function serveTasks(
  tasks: readonly AnyTask[],
  time: TimeShares,
  post: Post<FromThread>,
): (messages: readonly ToThread[]) => void {
  const running = new Map<number, ServedTask>();
  const readers = new KeptReaders();
  const outbox: Outbox<FromThread> = new Outbox(post, ({ task }, error) => {
    running.get(task)?.cancel();
    outbox.send({ kind: "failure", task, error: packError(error), heldBytes: 0, keptBytes: 0, cpuMs: 0 });
  });
  const parts = {
    tasks: new Map(tasks.map((task) => [task.name, task])),
    readers,
    outbox,
    time,
    attributeNames: noNames,
  };
  gauge.whenShort(() => readers.clear());

  const forget = (contextIds: readonly string[] | undefined): void => {
    if (contextIds !== undefined) return readers.forget(contextIds);
    const wasEmpty = readers.isEmpty;
    readers.clear();
    // The main thread may be short of memory, and cannot collect this thread's garbage.
    if (!wasEmpty) Bun.gc(true);
  };
  const receive = (message: ToThread): void => {
    if (message.kind === "ping") return answerPing(message);
    if (message.kind === "forget") return forget(message.contextIds);
    if (message.kind !== "start") return running.get(message.task)?.receive(message);
    const task = new ServedTask(parts, message);
    running.set(message.task, task);
    task
      .run()
      .finally(() => running.delete(message.task))
      .catch(reportError);
  };
  return (messages) => {
    time.beginSlice();
    for (const message of messages) receive(message);
  };
}

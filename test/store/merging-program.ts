/**
 * Continues the commits of `merging-ledger.ts` up to a number, with merges between them. As a program: `<directory> <last commit> [<moment>]`.
 * With a moment it prints each acknowledgement and sends itself SIGKILL at that moment of its merges; without one it marks the
 * acknowledgements for the recorder of writes.
 */
import { writeSync } from "node:fs";
import { openMarker } from "../support/power-loss/recorder.ts";
import { commitNumber, mergingCommit, shortTail } from "./merging-ledger.ts";
import { openWriter } from "./open-writer.ts";

const [directory = "", last, moment] = process.argv.slice(2);
const acknowledge = moment === undefined ? openMarker() : (number: number) => writeSync(1, `${number}\n`);
using open = openWriter(directory, "FULL", shortTail);
const { heap } = open.writer;
if (moment !== undefined) dieAt(Number(moment));

for (
  let number = commitNumber(heap.view.pointers.stateOf(1)?.latest) + 1;
  number <= Number(last);
  number += 1
) {
  open.commit(mergingCommit(number));
  acknowledge(number);
  heap.passes.runDue();
  if (number % 5 === 0) while (heap.step());
  if (number % 4 === 0) open.wal.checkpoint();
}

/** Moments are the start and the end of each transaction of a merge, and the end of its writes. */
function dieAt(momentsLeft: number): void {
  const counted =
    <Args extends unknown[], Result>(work: (...args: Args) => Result) =>
    (...args: Args): Result => {
      const result = work(...args);
      if ((momentsLeft -= 1) === 0) process.kill(process.pid, "SIGKILL");
      return result;
    };
  open.db.run = counted(open.db.run.bind(open.db));
  heap.merger.merge = counted(heap.merger.merge.bind(heap.merger));
}

/**
 * When connections write. One entry may wake thousands of them and each write is a system call, so they share the event loop.
 *
 * @module
 */

interface Writing {
  flush(): void;
}

/** About two milliseconds. */
const writesPerTurn = 128;

let soon: Writing[] = [];
const later: Writing[] = [];

/** Writes in the next tick, which comes after all promises that are settled together, unless too many do. */
export function writeSoon(writing: Writing): void {
  if (soon.length >= writesPerTurn) writeLater(writing);
  else if (soon.push(writing) === 1) process.nextTick(flushSoon);
}

/** Writes after the event loop has had a turn. */
export function writeLater(writing: Writing): void {
  if (later.push(writing) === 1) setImmediate(flushLater);
}

function flushSoon(): void {
  const due = soon;
  soon = [];
  flush(due);
}

function flushLater(): void {
  const due = later.splice(0, writesPerTurn);
  if (later.length > 0) setImmediate(flushLater);
  flush(due);
}

function flush(due: readonly Writing[]): void {
  for (const writing of due) {
    try {
      writing.flush();
    } catch (error) {
      reportError(error);
    }
  }
}

import { array, type Query } from "./connection.ts";

const callsMax = 128;

/**
 * Returns a function that asks one thing, where `run` asks many with one statement: what is asked while one is under way goes into
 * the next, so every answer is from after its question. `run` answers in the order of the questions.
 */
export function batched<Question, Answer>(
  sizeMax: number,
  run: (questions: readonly Question[]) => Promise<readonly (Answer | undefined)[]>,
): (question: Question) => Promise<Answer | undefined> {
  interface Batch extends PromiseWithResolvers<readonly (Answer | undefined)[]> {
    readonly questions: Question[];
  }
  const waiting: Batch[] = [];
  let isRunning = false;
  const runAll = async (): Promise<void> => {
    await new Promise((resolve) => setImmediate(resolve));
    for (let batch = waiting.shift(); batch !== undefined; batch = waiting.shift())
      await run(batch.questions).then(batch.resolve, batch.reject);
    isRunning = false;
  };
  return (question) => {
    let batch = waiting.at(-1);
    if (batch === undefined || batch.questions.length >= sizeMax)
      waiting.push((batch = { ...Promise.withResolvers(), questions: [] }));
    const index = batch.questions.push(question) - 1;
    if (!isRunning) runAll().catch(reportError);
    isRunning = true;
    return batch.promise.then((answers) => answers[index]);
  };
}

/** Puts rows at the place of their question, whose number from 1 on is their first column. */
export function byNumber<Columns extends unknown[]>(
  rows: readonly [number, ...Columns][],
): (Columns | undefined)[] {
  const answers: (Columns | undefined)[] = [];
  for (const [number, ...columns] of rows) answers[number - 1] = columns;
  return answers;
}

/**
 * Batches the calls of a function that takes integers and answers rows. `sql` takes an array for each argument, and puts the number of
 * its call before each row.
 */
export function batchedCalls<Found>(
  query: Query,
  sql: string,
  decode: (row: readonly unknown[]) => Found,
): (...call: number[]) => Promise<Found[]> {
  const ask = batched(callsMax, async (calls: readonly (readonly number[])[]) => {
    const columns = calls[0]?.map((_, at) => array(calls.map((call) => call[at] ?? 0))) ?? [];
    const answers = calls.map((): Found[] => []);
    for (const [number, ...row] of await query<[number, ...unknown[]]>(sql, ...columns))
      answers[number - 1]?.push(decode(row));
    return answers;
  });
  return async (...call) => (await ask(call)) ?? [];
}

/**
 * Takes backups under load, and restores and compares each: `bun scripts/backup-trials.ts [ROUNDS] [WRITERS] [NODES]`.
 *
 * @module
 */

import { backupRounds } from "./backup-trials/rounds.ts";

const [rounds = 50, writers = 8, nodes = 1] = process.argv.slice(2).map(Number);
if (![rounds, writers, nodes].every((count) => Number.isInteger(count) && count > 0)) {
  console.error("usage: bun scripts/backup-trials.ts [ROUNDS] [WRITERS] [NODES]");
  process.exit(2);
}
const { compared, erased, killed } = await backupRounds({ rounds, writers, nodes, say: console.log });
console.log(
  `${rounds} rounds: ${compared} entries compared, none missing; ${erased} erased; ${killed} commands killed`,
);

import { postgresProgram } from "../peers/postgres.ts";
import type { Row } from "../run/bench.ts";
import { appendLines } from "./postgres/append.ts";
import { contentionLines } from "./postgres/contention.ts";
import { failoverLines } from "./postgres/failover.ts";
import { growthLines } from "./postgres/growth.ts";
import { pauseLines } from "./postgres/pause.ts";
import { watchLines } from "./postgres/watch.ts";

const initdb = postgresProgram("initdb");

/** The ledger in PostgreSQL, with the database and all servers on one machine. */
export const postgresRows: readonly Row[] = [
  { name: "postgres-append", needs: [initdb, postgresProgram("pgbench"), "gcc"], run: appendLines },
  { name: "postgres-contention", needs: [initdb, "gcc"], run: contentionLines },
  { name: "postgres-watch", needs: [initdb], run: watchLines },
  { name: "postgres-pause", needs: [initdb, "gcc"], run: pauseLines },
  { name: "postgres-failover", needs: [initdb, postgresProgram("pg_basebackup")], run: failoverLines },
  { name: "postgres-growth", needs: [initdb, "gcc"], onRequest: true, run: growthLines },
];

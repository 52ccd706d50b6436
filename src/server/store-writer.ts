/**
 * Entry file of the Worker that writes the ledger file, with the tables of all parts of the server.
 *
 * @module
 */

import { inheritMemoryLimit } from "../system/keep-within-memory.ts";
import { ClusterWriter } from "../cluster/store/tables.ts";
import { type CreateTables, serveWriter } from "../record/store/writer-worker.ts";

inheritMemoryLimit();
const tables: CreateTables[] = [];
tables.push((db) => new ClusterWriter(db));
serveWriter(tables[0]);

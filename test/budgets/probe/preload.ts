/**
 * Loaded before the server's code in each of its threads. It wraps the runtime's functions, and changes no module of the server.
 *
 * @module
 */

import { builtinModule } from "./intercept.ts";
import { trackRuntime } from "./pending-work.ts";
import { countPostgres } from "./postgres.ts";
import { driveClockByRequests } from "./requests.ts";
import { countSqlite } from "./sqlite.ts";
import { countSignals, countWorkers, trackMessages } from "./threads.ts";
import { useVirtualTime } from "./virtual-time.ts";

// The same on every machine. With more cores, the writer would spin until a time that never comes.
Object.assign(builtinModule("node:os"), { availableParallelism: () => 1 });
trackRuntime();
useVirtualTime();
countSqlite();
countPostgres();
countSignals();
countWorkers(import.meta.path);
if (Bun.isMainThread) driveClockByRequests();
else trackMessages(globalThis);

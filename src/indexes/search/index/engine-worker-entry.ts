/**
 * Entry file of the Worker that builds, merges and searches segments.
 *
 * @module
 */

import { inheritMemoryLimit } from "../../../system/keep-within-memory.ts";
import { createEngine } from "../segments/engine.ts";
import { serveEngine } from "./engine-worker-server.ts";

inheritMemoryLimit();
serveEngine(createEngine);

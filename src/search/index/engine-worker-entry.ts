/**
 * Entry file of the Worker that builds, merges and searches segments.
 *
 * @module
 */

import { createEngine } from "../segments/engine.ts";
import { serveEngine } from "./engine-worker-server.ts";

serveEngine(createEngine);

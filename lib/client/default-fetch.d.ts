/**
 * Tells whether the global fetch is that of Node or Bun, as the runtime has set it up. Only then does a request over a socket take the same way.
 * Proxies, certificates, mocks and tracing replace the function, replace its dispatcher, or listen to its channels.
 * Anything that is not recognised counts as changed.
 *
 * @module
 */
import type { LoadModule } from "./node-modules.js";
/** Returns a check that is cheap enough for every call. */
export declare function defaultFetchCheck(load: LoadModule): () => boolean;

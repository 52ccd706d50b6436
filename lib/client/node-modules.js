/**
 * The modules of Node that the client uses. They are looked up at run time and typed here, so that bundlers and other runtimes meet
 * no import of them.
 *
 * @module
 */
/** Returns undefined in browsers, and in Node before 20.16. */
export function moduleLoader() {
    return globalThis.process
        ?.getBuiltinModule;
}

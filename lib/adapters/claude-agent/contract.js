/**
 * The shapes that the Claude Agent SDK gives to a session store, so that the adapter need not import it.
 *
 * @module
 */
export {};

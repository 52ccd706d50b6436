/** Returns `warn`, with calls left out for a minute after each. An old history can have erased entries in every context. */
export declare function oncePerMinute<Notice>(warn: (notice: Notice) => unknown): (notice: Notice) => unknown;

/** Returns `warn`, with calls left out for a minute after each. An old history can have erased entries in every context. */
export function oncePerMinute<Notice>(warn: (notice: Notice) => unknown): (notice: Notice) => unknown {
  let nextMs = 0;
  return (notice) => {
    if (Date.now() < nextMs) return undefined;
    nextMs = Date.now() + 60_000;
    return warn(notice);
  };
}

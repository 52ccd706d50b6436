/** The shell without windows comes first: it takes less than half the processor time of the whole browser. */
const names = ["chromium-headless-shell", "chromium", "chromium-browser", "google-chrome"];

/** The path of this machine's Chromium; undefined if it has none. */
export const chromiumPath: string | undefined = names
  .map((name) => Bun.which(name))
  .find((path) => path !== null);

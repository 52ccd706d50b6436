/** Takes the first of several addresses, without a name or password in it. `path` is below the console's, and already encoded. */
export function consoleLink(urls: string, path: string): string {
  const { origin, pathname } = new URL(urls.split(",")[0] ?? urls);
  return `${origin}${pathname.replace(/\/$/, "")}/console/${path}`;
}

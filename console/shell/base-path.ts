/** Returns the path below which a proxy serves the ledger; usually empty. It may contain `/console/`, and so may an id. */
export function basePathOf(pathname: string): string {
  // Two slashes at the start of a link or an import would name another host, whose script would inherit the page's nonce.
  const path = pathname.replace(/^\/+/, "/");
  return path.split(/\/console\/(?:c\/|(?:e|why)\/\d|(?!(?:.*\/)?console\/))/, 1)[0] ?? "";
}

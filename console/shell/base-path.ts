/** Returns the path below which a proxy serves the ledger; usually empty. It may contain `/console/`, and so may an id. */
export function basePathOf(pathname: string): string {
  return pathname.split(/\/console\/(?:c\/|(?:e|why)\/\d|(?!(?:.*\/)?console\/))/, 1)[0] ?? "";
}

export interface Shown {
  /** Different entries that were in the table at some time. */
  readonly seen: number;
  /** Entries between those that never were in it, and gaps between two rows. */
  readonly missed: number;
  /** Rows that repeated an entry or were out of order. */
  readonly doubled: number;
  readonly rowsMax: number;
}

/** Looks at the console's table of entries after each change from now on. Returns how to ask what it has shown. */
export async function observeEntries(page: {
  evaluate(script: string): Promise<unknown>;
}): Promise<() => Promise<Shown>> {
  await page.evaluate(`{
    const seen = new Set();
    let [gaps, doubled, rowsMax, low, high] = [0, 0, 0, Infinity, 0];
    const look = () => {
      const rows = Array.from(document.querySelectorAll("tr .sequence"), (link) => Number(link.textContent));
      [rowsMax, low, high] = [Math.max(rowsMax, rows.length), Math.min(low, ...rows), Math.max(high, ...rows)];
      rows.forEach((sequence, index) => {
        seen.add(sequence);
        if (sequence >= rows[index - 1]) doubled += 1;
        if (sequence < rows[index - 1] - 1) gaps += 1;
      });
    };
    look();
    new MutationObserver(look).observe(document.querySelector(".feed"), { childList: true, subtree: true });
    window.shownEntries = () => ({ seen: seen.size, missed: gaps + high - low + 1 - seen.size, doubled, rowsMax });
  }`);
  return async () => (await page.evaluate("shownEntries()")) as Shown;
}

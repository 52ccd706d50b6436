import { Database } from "bun:sqlite";

/** SQLite's full-text index in this process. Like the ledger's index, it keeps no copy of the texts. */
export class Fts5 implements Disposable {
  readonly #db: Database;

  constructor(directory: string) {
    this.#db = new Database(`${directory}/fts5.db`);
    this.#db.run("PRAGMA synchronous = OFF; PRAGMA cache_size = -500000");
    this.#db.run("CREATE VIRTUAL TABLE texts USING fts5(text, content = '', tokenize = 'porter')");
    // A larger buffer makes fewer segments, which are quicker to write and to search.
    this.#db.run("INSERT INTO texts (texts, rank) VALUES ('hashsize', 67108864)");
  }

  get bytes(): number {
    const size = this.#db.query("SELECT page_count * page_size FROM pragma_page_count, pragma_page_size");
    return Number(size.values()[0]?.[0]);
  }

  add(texts: readonly string[]): void {
    const insert = this.#db.query("INSERT INTO texts (text) VALUES (?)");
    this.#db.transaction(() => {
      for (const text of texts) insert.run(text);
    })();
  }

  /** Ranks the texts that have any of the words, and returns the number of hits. */
  search(words: readonly string[], limit: number): number {
    const best = this.#db.query("SELECT rowid FROM texts WHERE texts MATCH ? ORDER BY bm25(texts) LIMIT ?");
    return best.values(words.map((word) => `"${word}"`).join(" OR "), limit).length;
  }

  [Symbol.dispose](): void {
    this.#db.close();
  }
}

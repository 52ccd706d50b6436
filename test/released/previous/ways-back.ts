/**
 * The two ways back to the previous release, from a data directory and from PostgreSQL.
 *
 * @module
 */

import { Database } from "bun:sqlite";
import { afterAll, beforeAll, describe } from "bun:test";
import type { Target } from "../../../scripts/record-release/calls.ts";
import { describePostgres } from "../../postgres/with-postgres.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { filesWith } from "../../support/file-contents.ts";
import { current, lacksPrevious, needsPrevious, previous } from "./releases.ts";

export interface Storage {
  readonly data: string;
  readonly keyFile: string;
  /** For `serve` and `restore`, beside `--data`. */
  readonly storeFlags: readonly string[];
  readonly verifyFlags: readonly string[];
  /** Returns the values of `index_state.manifest`. */
  manifests(): Promise<Uint8Array[]>;
  /** Searches the files that hold the rows of the catalog, dead ones too. */
  catalogFilesHave(text: string): Promise<boolean>;
}

export interface Suite<Written> {
  /** Fills the storage with this checkout, and calls `backUp` before the last stop. */
  write(storage: Storage, folder: string, backUp: (server: Target) => Promise<void>): Promise<Written>;
  /** Declares the tests of one way back. */
  tests(ledger: () => Ledger<Written>, way: { readonly isRestored: boolean }): void;
}

export interface Ledger<Written> {
  readonly storage: Storage;
  readonly folder: string;
  readonly written: Written;
}

export function describeWaysBack<Written>(name: string, suite: Suite<Written>): void {
  describe.skipIf(lacksPrevious)(`${previous.version} with ${name} of this checkout ${needsPrevious}`, () => {
    describe("in a data directory", () => {
      describeBothWays(suite, async (data) => ({
        data,
        keyFile: `${data}/node.key`,
        storeFlags: [],
        verifyFlags: ["--data", data],
        catalogFilesHave: async (text) => filesWith(data, text).length > 0,
        async manifests() {
          using db = new Database(`${data}/ledger.db`);
          return db.query("SELECT manifest FROM index_state").values().flat() as Uint8Array[];
        },
      }));
    });
    describePostgres("in a database", (server) => {
      describeBothWays(suite, async (data, folder) => {
        const [url, keyFile] = [await server().newDatabase(), `${folder}/node.key`];
        if (!(await Bun.file(keyFile).exists())) await current.run(["keygen", "--key-file", keyFile]);
        const verifyFlags = ["--store", url];
        const manifests = async (): Promise<Uint8Array[]> =>
          (await server().sql("SELECT manifest FROM ledger.index_state", url)).flat() as Uint8Array[];
        const catalogFilesHave = async (text: string): Promise<boolean> => {
          await server().sql("CHECKPOINT");
          const file = await server().sql(
            "SELECT pg_read_binary_file(pg_relation_filepath('ledger.catalog_row'))",
            url,
          );
          return (file.flat()[0] as Buffer).includes(text);
        };
        return {
          data,
          keyFile,
          storeFlags: [...verifyFlags, "--key-file", keyFile],
          verifyFlags,
          manifests,
          catalogFilesHave,
        };
      });
    });
  });
}

function describeBothWays<Written>(
  suite: Suite<Written>,
  emptyStorage: (data: string, folder: string) => Promise<Storage>,
): void {
  const stack = new DisposableStack();
  let original: Ledger<Written>;
  beforeAll(async () => {
    const folder = stack.use(temporaryDirectory()).path;
    const storage = await emptyStorage(`${folder}/data`, folder);
    const backUp = async (server: Target): Promise<void> => {
      await current.run(["backup", `${folder}/backup`, "--key-file", storage.keyFile], server);
      // It refuses a list with kinds of lines that it does not know.
      await Bun.write(`${folder}/removals.jsonl`, await previous.run(["removals"], server));
      await Bun.write(`${folder}/backup.vkey`, await current.run(["key"], server));
    };
    original = { storage, folder, written: await suite.write(storage, folder, backUp) };
  });
  afterAll(() => stack.dispose());

  describe("as it is", () => suite.tests(() => original, { isRestored: false }));

  describe("restored from a backup", () => {
    let storage: Storage;
    beforeAll(async () => {
      const { folder } = original;
      storage = await emptyStorage(`${folder}/restored`, folder);
      await previous.runIn(folder, [
        ...["restore", "backup", "--data", storage.data, ...storage.storeFlags],
        ...["--key", "backup.vkey", "--removals-from", "removals.jsonl"],
      ]);
    });
    suite.tests(() => ({ ...original, storage }), { isRestored: true });
  });
}

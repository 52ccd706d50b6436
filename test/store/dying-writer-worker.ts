/** The real writer, which dies at a commit whose first row has a key that tells it to. */
import "../../src/server/store-writer.ts";
import { decodeUtf8 } from "../../src/core/utf8.ts";
import { StoreError } from "../../src/record/ledger/store-port.ts";
import { CommitWriter } from "../../src/record/store/commit-writer.ts";

const { commit } = CommitWriter.prototype;

CommitWriter.prototype.commit = function (packed, ...rest) {
  const order = decodeUtf8(packed.blocks[0]?.key ?? new Uint8Array());
  if (order === "die before the commit") process.exit(3);
  const outcome = commit.call(this, packed, ...rest);
  if (order === "throw after the commit") throw new StoreError("unknown", "the reply is lost");
  if (order === "die after the commit") process.exit(3);
  return outcome;
};

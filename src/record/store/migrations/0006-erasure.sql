-- Rows with the key of erasure records that have not been carried out yet.
CREATE TABLE pending_erasure (
  log      INTEGER NOT NULL,
  sequence INTEGER NOT NULL,
  PRIMARY KEY (log, sequence)
) STRICT, WITHOUT ROWID;

INSERT INTO pending_erasure (log, sequence)
SELECT entry.log, entry.sequence FROM context CROSS JOIN entry INDEXED BY entry_by_key
WHERE entry.log = context.log AND entry.key = CAST('converge-ledger/erasure' AS BLOB) AND entry.sequence <= context.latest;

-- How many bytes of a log are erased, and the sequence at which its context is left out of lists (0: at none).
CREATE TABLE erased (
  log       INTEGER NOT NULL PRIMARY KEY,
  bytes     INTEGER NOT NULL,
  hidden_at INTEGER NOT NULL
) STRICT;

CREATE TABLE erasure_state (
  one          INTEGER NOT NULL PRIMARY KEY CHECK (one = 1),
  erased_bytes INTEGER NOT NULL, -- the sum of `erased.bytes` over the logs of contexts
  has_remnants INTEGER NOT NULL  -- 1 until a wipe has cleared what was deleted before this step, without secure_delete
) STRICT;

INSERT INTO erasure_state (one, erased_bytes, has_remnants) SELECT 1, 0, next_log > 1 FROM totals;

-- Until this step clients could write the context that holds the tokens: entries up to here grant nothing.
CREATE TABLE inherited_access (latest INTEGER NOT NULL) STRICT;

INSERT INTO inherited_access (latest) SELECT latest FROM context WHERE id = CAST('converge-ledger/access' AS BLOB);

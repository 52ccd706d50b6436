-- Entries `last - count + 1` to `last` of a log, in the order of arrival. The rows of `entry` stay, and none is added.
CREATE TABLE block (
  log    INTEGER NOT NULL,
  last   INTEGER NOT NULL,
  count  INTEGER NOT NULL,
  key    BLOB,             -- NULL if the entries have different keys
  frame  BLOB    NOT NULL, -- lengths, keys and ids; empty if the entries are lost and wait for a repair
  hashes BLOB    NOT NULL,
  wires  BLOB    NOT NULL
) STRICT;

CREATE INDEX block_by_last ON block (log, last, count, key);

-- A block with `last / 64 = stretch` has an entry with this key.
CREATE TABLE block_key (
  log     INTEGER NOT NULL,
  key     BLOB    NOT NULL,
  stretch INTEGER NOT NULL,
  mixed   INTEGER NOT NULL, -- bit `last % 64` is set for each such block that has other keys too
  PRIMARY KEY (log, key, stretch)
) STRICT, WITHOUT ROWID;

-- Entries of blocks that must be found by their id, under 32 bits of a hash of it.
CREATE TABLE block_id (
  log      INTEGER NOT NULL,
  hash     INTEGER NOT NULL,
  sequence INTEGER NOT NULL,
  PRIMARY KEY (log, hash, sequence)
) STRICT, WITHOUT ROWID;

-- The seed of that hash. No id is found without it, so there are three copies, and each bit is what two of them have.
ALTER TABLE totals ADD COLUMN id_seed INTEGER NOT NULL DEFAULT 0;
ALTER TABLE totals ADD COLUMN id_seed_2 INTEGER NOT NULL DEFAULT 0;
ALTER TABLE totals ADD COLUMN id_seed_3 INTEGER NOT NULL DEFAULT 0;
UPDATE totals SET id_seed = random() >> 32;
UPDATE totals SET id_seed_2 = id_seed, id_seed_3 = id_seed;

-- The totals count the head of this log as it was at `busy_latest` and `busy_bytes`. It may have grown since.
ALTER TABLE totals ADD COLUMN busy_log INTEGER;
ALTER TABLE totals ADD COLUMN busy_latest INTEGER;
ALTER TABLE totals ADD COLUMN busy_bytes INTEGER;

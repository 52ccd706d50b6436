-- The catalog of conversations, which is derived from entries. Programs that do not know this step can use the file.
CREATE TABLE catalog_state (
  one           INTEGER NOT NULL PRIMARY KEY CHECK (one = 1),
  version       INTEGER NOT NULL,
  has_leftovers INTEGER NOT NULL, -- 1 while the rows and marks of an emptied catalog are being deleted
  manifest      BLOB    NOT NULL
) STRICT;

INSERT INTO catalog_state VALUES (1, 0, 0, x'');

-- Keys and indexes name a row by its number, which is far shorter than its id.
CREATE TABLE catalog_row (
  number        INTEGER NOT NULL PRIMARY KEY,
  id            TEXT    NOT NULL,
  flags         INTEGER NOT NULL,
  updated_at_ns INTEGER NOT NULL,
  first_ms      INTEGER NOT NULL,
  last_ms       INTEGER NOT NULL,
  duration_ms   INTEGER NOT NULL,
  tokens        INTEGER NOT NULL,
  keys          BLOB    NOT NULL, -- 6 bytes each
  line          BLOB    NOT NULL,
  large_body    BLOB
) STRICT;
CREATE INDEX catalog_row_by_update ON catalog_row (updated_at_ns, first_ms, last_ms) WHERE flags & 1;
CREATE INDEX catalog_row_by_time ON catalog_row (last_ms, first_ms) WHERE flags & 1;
CREATE INDEX catalog_row_by_duration ON catalog_row (duration_ms) WHERE flags & 1;
CREATE INDEX catalog_row_by_tokens ON catalog_row (tokens) WHERE flags & 1;
CREATE INDEX catalog_row_by_flags ON catalog_row (flags) WHERE flags > 1;

-- The rows in the order of their ids, with all that a sum reads. A lookup compares whole records, so large bodies are in catalog_row.
CREATE TABLE catalog_body (
  id            TEXT    NOT NULL PRIMARY KEY,
  number        INTEGER NOT NULL,
  flags         INTEGER NOT NULL,
  updated_at_ns INTEGER NOT NULL,
  first_ms      INTEGER NOT NULL,
  last_ms       INTEGER NOT NULL,
  duration_ms   INTEGER NOT NULL,
  tokens        INTEGER NOT NULL,
  body          BLOB
) STRICT, WITHOUT ROWID;

CREATE TABLE catalog_key (
  key    INTEGER NOT NULL,
  number INTEGER NOT NULL,
  PRIMARY KEY (key, number)
) STRICT, WITHOUT ROWID;

CREATE TABLE catalog_mark (
  id    TEXT    NOT NULL PRIMARY KEY,
  first INTEGER NOT NULL,
  last  INTEGER NOT NULL,
  key   INTEGER -- NULL if the mark began by a key of its row
) STRICT, WITHOUT ROWID;
CREATE INDEX catalog_mark_by_key ON catalog_mark (key) WHERE key IS NOT NULL;

-- 1 only within the transactions of a program that takes erased data out of the catalog itself.
ALTER TABLE erasure_state ADD COLUMN keeps_catalog INTEGER NOT NULL DEFAULT 0;

-- An older program empties the catalog with its first tombstones, so that its wipe covers these tables too.
CREATE TRIGGER catalog_at_tombstones BEFORE INSERT ON erased WHEN (SELECT NOT keeps_catalog FROM erasure_state)
BEGIN
  UPDATE catalog_state SET version = version + 1, manifest = x'' WHERE length(manifest) > 0;
  DELETE FROM catalog_row;
  DELETE FROM catalog_body;
  DELETE FROM catalog_key;
  DELETE FROM catalog_mark;
END;

-- It may also finish an erasure whose tombstones a newer program has written.
CREATE TRIGGER catalog_at_erasure_end BEFORE DELETE ON pending_erasure WHEN (SELECT NOT keeps_catalog FROM erasure_state)
BEGIN
  UPDATE catalog_state SET version = version + 1, manifest = x'' WHERE length(manifest) > 0;
  DELETE FROM catalog_row;
  DELETE FROM catalog_body;
  DELETE FROM catalog_key;
  DELETE FROM catalog_mark;
END;

-- Programs that do not know this step can use the file until it has a shared value. That commit lists the step in `migration`.

-- Chunks that entries have in common, and lists of them. A row lives as long as `shared_part` names it as a child.
CREATE TABLE shared_value (
  id    INTEGER NOT NULL PRIMARY KEY,
  hash  BLOB    NOT NULL,
  chunk BLOB              -- a zstd frame; NULL for a list
) STRICT;
CREATE UNIQUE INDEX shared_value_by_hash ON shared_value (hash);

-- The parts of each list. A negative parent is the block of `heap` with that position.
CREATE TABLE shared_part (
  parent INTEGER NOT NULL,
  number INTEGER NOT NULL,
  child  INTEGER NOT NULL,
  PRIMARY KEY (parent, number)
) STRICT, WITHOUT ROWID;
CREATE INDEX shared_part_by_child ON shared_part (child);

-- Indexes that are derived from entries. Both tables can be emptied at any time.
CREATE TABLE index_state (
  name     TEXT    NOT NULL PRIMARY KEY,
  version  INTEGER NOT NULL,
  manifest BLOB    NOT NULL
) STRICT;

-- With a rowid, so that a new segment is appended, and a lookup compares no large rows.
CREATE TABLE index_row (
  name    TEXT    NOT NULL,
  segment INTEGER NOT NULL,
  number  INTEGER NOT NULL,
  bytes   BLOB    NOT NULL
) STRICT;
CREATE UNIQUE INDEX index_row_by_address ON index_row (name, segment, number);

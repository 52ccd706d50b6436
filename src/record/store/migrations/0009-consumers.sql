-- One row for each consumer, overwritten by every save. Texts are UTF-8 bytes.
CREATE TABLE consumer (
  name        BLOB    NOT NULL PRIMARY KEY,
  prefix      BLOB    NOT NULL,
  key         BLOB    NOT NULL,
  cursor      BLOB    NOT NULL,
  saved_at_ns INTEGER NOT NULL,
  is_deleted  INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

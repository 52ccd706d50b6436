-- The commit order. Entries `after + 1` to `through` of a context have consecutive positions that end at `position`.
-- A row with `through < after` is a removal, and takes one position.
CREATE TABLE change (
  position INTEGER NOT NULL PRIMARY KEY,
  context  BLOB    NOT NULL,
  after    INTEGER NOT NULL,
  through  INTEGER NOT NULL
) STRICT;

INSERT INTO change (position, context, after, through)
SELECT sum(latest) OVER (ORDER BY log), id, 0, latest FROM context WHERE id <> x'' ORDER BY log;

-- Tells the positions of this file from those of a restored or copied ledger.
ALTER TABLE node ADD COLUMN order_id BLOB NOT NULL DEFAULT x'';
UPDATE node SET order_id = randomblob(8);

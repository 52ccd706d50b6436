-- Appended blocks in commit order, without an index. A row never changes: erasure, repair and truncation move it to `block`.
CREATE TABLE heap (
  position       INTEGER NOT NULL PRIMARY KEY,
  log            INTEGER NOT NULL,
  last           INTEGER NOT NULL,
  count          INTEGER NOT NULL,
  lamport        INTEGER NOT NULL, -- these three are of the head after the commit
  appended_at_ns INTEGER NOT NULL,
  bytes          INTEGER NOT NULL,
  plain_bytes    INTEGER,          -- NULL unless `wires` is a zstd frame
  key            BLOB,
  frame          BLOB    NOT NULL,
  hashes         BLOB    NOT NULL,
  wires          BLOB    NOT NULL
) STRICT;

-- The heads, pointers and content hashes of one commit, until they are merged into the tables below.
CREATE TABLE digest (
  position INTEGER NOT NULL PRIMARY KEY,
  records  BLOB    NOT NULL
) STRICT;

-- Digests up to this position are not needed. There are three copies, as of the seed.
ALTER TABLE totals ADD COLUMN merged INTEGER NOT NULL DEFAULT 0;
ALTER TABLE totals ADD COLUMN merged_2 INTEGER NOT NULL DEFAULT 0;
ALTER TABLE totals ADD COLUMN merged_3 INTEGER NOT NULL DEFAULT 0;

ALTER TABLE context RENAME TO former_context;

-- The log of each context. Ids are UTF-8 bytes, so that their order is the order of bytes.
CREATE TABLE context (
  id  BLOB    NOT NULL PRIMARY KEY,
  log INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

INSERT INTO context (id, log) SELECT id, log FROM former_context ORDER BY id;

-- The head of each context as of position `merged`. Later digests come on top.
CREATE TABLE head (
  log            INTEGER NOT NULL PRIMARY KEY,
  id             BLOB    NOT NULL,
  latest         INTEGER NOT NULL, -- 0 until the first merge
  lamport        INTEGER NOT NULL,
  appended_at_ns INTEGER NOT NULL,
  bytes          INTEGER NOT NULL,
  created_at_ns  INTEGER NOT NULL,
  logged         INTEGER NOT NULL, -- 1 if the log of logs has a leaf of this head
  has_blocks     INTEGER NOT NULL, -- 0 if all entries are in `heap`
  merged         INTEGER NOT NULL,
  frontier       BLOB,             -- of the Merkle tree; NULL until a merge computes it
  pointers       BLOB              -- of the newest entries, which fill no stretch yet
) STRICT;

INSERT INTO head (log, id, latest, lamport, appended_at_ns, bytes, created_at_ns, logged, has_blocks, merged)
SELECT log, id, latest, lamport, appended_at_ns, bytes, created_at_ns, logged, 1, 0 FROM former_context ORDER BY log;

DROP TABLE former_context;

CREATE TRIGGER context_deleted AFTER DELETE ON context BEGIN DELETE FROM head WHERE log = old.log; END;

CREATE INDEX head_unlogged ON head (log) WHERE logged = 0;
-- Within about a minute the order is that of the merge, which therefore writes few pages.
CREATE INDEX head_by_time ON head (appended_at_ns >> 36, log, appended_at_ns, id) WHERE latest > 0;

-- The pointers of entries `64 * number + 1` to `64 * number + 64` of a log.
CREATE TABLE stretch (
  log      INTEGER NOT NULL,
  number   INTEGER NOT NULL,
  pointers BLOB    NOT NULL
) STRICT;

CREATE UNIQUE INDEX stretch_by_number ON stretch (log, number);

-- A stretch has a pointer with this hash of a key or an id. Rows begin on level 0; those of long logs move to level 1 in bulk.
CREATE TABLE finder (
  log     INTEGER NOT NULL,
  level   INTEGER NOT NULL,
  hash    INTEGER NOT NULL,
  stretch INTEGER NOT NULL,
  PRIMARY KEY (log, level, hash, stretch)
) STRICT, WITHOUT ROWID;

-- The commit order. Entries `after + 1` to `through` of a context have consecutive positions that end at `position`.
-- A row with `through < after` is a removal, and takes one position.
CREATE TABLE change (
  position INTEGER NOT NULL PRIMARY KEY,
  context  BLOB    NOT NULL,
  after    INTEGER NOT NULL,
  through  INTEGER NOT NULL
) STRICT;

INSERT INTO change (position, context, after, through)
SELECT sum(latest) OVER (ORDER BY log), id, 0, latest FROM head WHERE id <> x'';

-- Tells the commit order of this file from that of a restored or copied ledger.
ALTER TABLE node ADD COLUMN order_id BLOB NOT NULL DEFAULT x'';
UPDATE node SET order_id = randomblob(8);

-- One row: what holds for the whole ledger.
CREATE TABLE ledger.ledger (
  one             int     PRIMARY KEY DEFAULT 1 CHECK (one = 1),
  id              bytea   NOT NULL DEFAULT uuid_send(gen_random_uuid()),
  -- Every role may listen on any channel whose name it knows, and hints name contexts.
  channel         text    NOT NULL DEFAULT 'ledger_' || md5(gen_random_uuid()::text),
  name            text,                          -- what its origins begin with
  keys            text[]  NOT NULL DEFAULT '{}', -- public halves of its signing keys, hexadecimal
  retired         text[]  NOT NULL DEFAULT '{}', -- those of them that sign no more
  next_log        bigint  NOT NULL DEFAULT 0,
  timeline        bigint  NOT NULL DEFAULT 0,    -- of the primary that was seen last; 0 if unknown
  was_synchronous boolean NOT NULL DEFAULT false,
  is_copying      boolean NOT NULL DEFAULT false
);
INSERT INTO ledger.ledger DEFAULT VALUES;

-- One row for each context: its head. Ids are bytes, so that their order does not depend on a collation.
CREATE TABLE ledger.context (
  id             bytea   PRIMARY KEY,
  log            bigint  NOT NULL UNIQUE,
  latest         bigint  NOT NULL,
  lamport        bigint  NOT NULL,
  appended_at_ns bigint  NOT NULL,
  bytes          bigint  NOT NULL,
  created_at_ns  bigint  NOT NULL,
  logged         boolean NOT NULL DEFAULT false,
  based_on       bigint[],   -- only carries the condition of a commit into its ON CONFLICT
  waiting        text[],     -- processes that want to write, in their order
  turn_until     timestamptz -- until then only the first of them may
) WITH (fillfactor = 50, autovacuum_vacuum_scale_factor = 0.05);
CREATE INDEX context_unlogged ON ledger.context (id) WHERE NOT logged;

CREATE TABLE ledger.entry (
  log          bigint,
  sequence     bigint,
  id           bytea, -- only of entries that must be found by their id
  key          bytea NOT NULL,
  content_hash bytea NOT NULL,
  wire         bytea NOT NULL,
  PRIMARY KEY (log, sequence)
);
ALTER TABLE ledger.entry ALTER COLUMN wire SET STORAGE EXTERNAL;
-- Each index has its columns in another form, so that a query fits one alone, whatever the statistics say of a log that is new.
CREATE INDEX entry_by_key ON ledger.entry ((-log), key, (sequence + 0));
CREATE INDEX entry_by_id ON ledger.entry ((~log), id, sequence) WHERE id IS NOT NULL;

CREATE TABLE ledger.subtree (
  log bigint, level int, position bigint, root bytea NOT NULL, PRIMARY KEY (log, level, position)
);
CREATE TABLE ledger.signed (
  context bytea PRIMARY KEY, generation bigint NOT NULL, size bigint NOT NULL, root bytea NOT NULL
) WITH (fillfactor = 70);
CREATE TABLE ledger.damaged (log bigint, sequence bigint, PRIMARY KEY (log, sequence));

-- Logs with rows up to `last` that no head covers, and the process that is to publish or delete them.
CREATE TABLE ledger.staging (log bigint PRIMARY KEY, last bigint NOT NULL, process text NOT NULL);
-- Logs that a load has replaced. Whoever still reads one reads the context's new log.
CREATE TABLE ledger.replaced (log bigint PRIMARY KEY, context bytea NOT NULL);

-- One row for each process that has the ledger open. Servers have a description.
CREATE TABLE ledger.process (
  id          text        PRIMARY KEY,
  since       timestamptz NOT NULL DEFAULT now(),
  seen_at     timestamptz NOT NULL DEFAULT now(),
  description text
) WITH (fillfactor = 20);
CREATE VIEW ledger.server AS
  SELECT * FROM ledger.process WHERE description IS NOT NULL AND seen_at > now() - interval '5 seconds';

-- The last commit of each process and its answer, so that a commit that is sent twice counts once.
CREATE TABLE ledger.gate (
  process text PRIMARY KEY, commits bigint NOT NULL, moved bigint[], left_at timestamptz
) WITH (fillfactor = 20);

-- The last count of all contexts. Commits leave it alone: they would all queue for this row.
CREATE TABLE ledger.totals (
  one int PRIMARY KEY CHECK (one = 1),
  contexts bigint NOT NULL, entries bigint NOT NULL, bytes bigint NOT NULL, counted_at timestamptz NOT NULL
);
INSERT INTO ledger.totals VALUES (1, 0, 0, 0, now());

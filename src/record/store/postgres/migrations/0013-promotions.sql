-- Programs without this step build the search index and the catalog again after a promotion.
WITH moved AS (DELETE FROM ledger.migration WHERE step = 13 RETURNING *) INSERT INTO ledger.compatible_migration SELECT * FROM moved;

-- Derived data is in the same WAL as the entries, so a promoted standby never has it ahead of them. While `former_order` is set, a
-- manifest of that commit order holds for `heir_order`. `written_on` is the start of the PostgreSQL server that took the manifest.
SET LOCAL lock_timeout = '2s';
-- Later steps of the same transaction lock `entry` and `process`. This lock comes first, as in a commit.
LOCK TABLE ledger.process;
ALTER TABLE ledger.catalog_state
  ADD written_on timestamptz NOT NULL DEFAULT pg_postmaster_start_time(), ADD former_order bytea, ADD heir_order bytea;
ALTER TABLE ledger.index_state
  ADD written_on timestamptz NOT NULL DEFAULT pg_postmaster_start_time(), ADD former_order bytea, ADD heir_order bytea;
SET LOCAL lock_timeout = DEFAULT;

-- A trigger, so that it notes the manifests of older programs too.
CREATE FUNCTION ledger.note_manifest() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  NEW.written_on := pg_postmaster_start_time();
  NEW.former_order := NULL;
  NEW.heir_order := NULL;
  RETURN NEW;
END $$;
CREATE TRIGGER manifest_written BEFORE UPDATE OF manifest ON ledger.catalog_state FOR EACH ROW EXECUTE FUNCTION ledger.note_manifest();
CREATE TRIGGER manifest_written BEFORE UPDATE OF manifest ON ledger.index_state FOR EACH ROW EXECUTE FUNCTION ledger.note_manifest();

-- Hands derived data on to the present order, unless it was written after the promotion, as through a pooler that has kept its
-- connections. The new versions refuse all writes that were planned on the former primary. They keep up with the time, because that
-- primary may have had later ones.
CREATE FUNCTION ledger.inherit_derived_data(_former bytea) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
  _heir bytea := (SELECT id FROM ledger.commit_order);
  _now bigint := extract(epoch FROM now()) * 1000000;
BEGIN
  UPDATE ledger.catalog_state SET version = greatest(version + 1000000000, _now), heir_order = _heir,
    former_order = CASE WHEN heir_order = _former THEN former_order ELSE _former END
  WHERE manifest <> '' AND written_on <> pg_postmaster_start_time();
  UPDATE ledger.index_state SET version = greatest(version + 1000000000, _now), heir_order = _heir,
    former_order = CASE WHEN heir_order = _former THEN former_order ELSE _former END
  WHERE manifest <> '' AND written_on <> pg_postmaster_start_time();
END $$;

-- As in step 0004, but derived data outlasts the generation that a promotion begins.
CREATE OR REPLACE FUNCTION ledger.arrive(
  _me text, _commits bigint, _generation bigint, _timeline bigint, _doubts boolean, OUT _has_lost boolean
) LANGUAGE plpgsql AS $$
DECLARE
  l ledger.ledger;
  _is_promoted boolean;
  _former bytea;
BEGIN
  SET LOCAL synchronous_commit = off;
  SELECT * INTO l FROM ledger.ledger FOR UPDATE;
  _is_promoted := l.timeline > 0 AND _timeline > l.timeline;
  _has_lost := coalesce((SELECT commits FROM ledger.gate WHERE process = _me), 0) < _commits OR ledger.generation() < _generation;
  IF ((_has_lost OR _doubts) AND ledger.generation() <= _generation) OR (_is_promoted AND NOT l.was_synchronous) THEN
    _former := (SELECT id FROM ledger.commit_order);
    PERFORM ledger.begin_generation();
    -- An older program would go on with what it has read on the former primary.
    IF _is_promoted AND NOT EXISTS (SELECT FROM ledger.process WHERE step < 13) THEN
      PERFORM ledger.inherit_derived_data(_former);
    END IF;
  END IF;
  UPDATE ledger.ledger SET timeline = _timeline WHERE timeline <> _timeline;
END $$;

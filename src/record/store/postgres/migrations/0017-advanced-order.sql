-- Programs without this step ask in two statements.
WITH moved AS (DELETE FROM ledger.migration WHERE step = 17 RETURNING *) INSERT INTO ledger.compatible_migration SELECT * FROM moved;

-- One pass of `advance_order`. Answers the order after it, or no row if another pass is needed.
CREATE FUNCTION ledger.advanced_order(_limit int) RETURNS SETOF ledger.commit_order LANGUAGE plpgsql AS $$
BEGIN
  IF ledger.advance_order(_limit) THEN
    RETURN QUERY SELECT * FROM ledger.commit_order;
  END IF;
END $$;

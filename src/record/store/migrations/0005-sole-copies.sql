-- 1 if the member said, when it was last heard, that it may keep contexts that no other node keeps.
ALTER TABLE roster ADD COLUMN keeps_alone INTEGER NOT NULL DEFAULT 0;

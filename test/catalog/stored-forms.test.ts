/** Rows of earlier revisions answer after an upgrade, so their bytes must keep their meaning. */

import { expect, test } from "bun:test";
import { catalogRevision, oldestDecodableRevision } from "../../src/indexes/catalog/manifest.ts";
import { decodedOf, presentForm, type StoredForm, storedFormsPath } from "./stored-forms.ts";

type Columns = { keys: number[]; flags: number; tokens: number };

const forms = (await Bun.file(storedFormsPath).json()) as Record<string, StoredForm>;
const decodable = Object.entries(forms).filter(([revision]) => Number(revision) >= oldestDecodableRevision);
const remedy = "keep the earlier form decodable, or set `oldestDecodableRevision` to `catalogRevision`";

test("the present revision stores a row as recorded", () => {
  expect(
    forms[catalogRevision],
    "raise `catalogRevision` if it is released, and run `bun test/catalog/stored-forms.ts`",
  ).toEqual(presentForm());
});

test.each(decodable)(
  "a row of revision %s decodes as it did, and its keys and columns find it",
  (_, form) => {
    expect(decodedOf(form), remedy).toMatchObject(form.decoded);
    const { keys, flags, tokens, ...others } = presentForm().columns as Columns;
    const recorded = form.columns as Columns;
    expect(keys, remedy).toEqual(expect.arrayContaining(recorded.keys));
    // The tokens only order the rows. Earlier revisions lack those that other tellings add.
    expect(tokens, remedy).toBeGreaterThanOrEqual(recorded.tokens);
    const found = { ...others, keys: recorded.keys, flags: flags & recorded.flags, tokens: recorded.tokens };
    expect(found, remedy).toMatchObject(recorded);
  },
);

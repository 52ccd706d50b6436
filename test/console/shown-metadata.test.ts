import { expect, test } from "bun:test";
import { shownMetadata } from "../../console/proof/shown-metadata.ts";
import { causesMetadataName, type Metadata, saltMetadataName } from "../../src/core/entry.ts";

const cause = `${"ab".repeat(32)} plans/7@1`;

test("the salt and causes that are listed elsewhere are left out", () => {
  const own = ["tenant", "7"] as const;
  expect(shownMetadata([[causesMetadataName, cause], [saltMetadataName, "00"], own])).toEqual([own]);
});

test.each(["approved by nobody", `${cause}\napproved by nobody`])("other lines stay visible: %j", (text) => {
  const metadata: Metadata = [[causesMetadataName, text]];
  expect(shownMetadata(metadata)).toEqual(metadata);
});

import readme from "./carried/README.txt" with { type: "text" };
import script from "./carried/check.sh" with { type: "text" };
import entries from "./carried/checker/entries.go" with { type: "text" };
import heads from "./carried/checker/heads.go" with { type: "text" };
import lines from "./carried/checker/lines.go" with { type: "text" };
import main from "./carried/checker/main.go" with { type: "text" };
import policy from "./carried/checker/policy.go" with { type: "text" };
import proof from "./carried/checker/proof.go" with { type: "text" };
import stamp from "./carried/checker/stamp.go" with { type: "text" };
import sums from "./carried/checker/sums.go" with { type: "text" };
import tree from "./carried/checker/tree.go" with { type: "text" };

/** The files that are the same in every export, by their names there. */
export const carriedFiles: Readonly<Record<string, string>> = {
  "README.txt": readme,
  "check.sh": script,
  "checker/entries.go": entries,
  "checker/heads.go": heads,
  "checker/lines.go": lines,
  "checker/main.go": main,
  "checker/policy.go": policy,
  "checker/proof.go": proof,
  "checker/stamp.go": stamp,
  "checker/sums.go": sums,
  "checker/tree.go": tree,
};

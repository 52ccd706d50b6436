// Checks a folder that `converge-ledger export` has written, and says what it proves.
package main

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

var folder string
var proven, notProven []string

func main() {
	flag.StringVar(&folder, "folder", ".", "the folder to check")
	script := flag.String("script", "", "the folder that this checker is from")
	policyFile := flag.String("policy", "", "your own tlog-policy")
	authority := flag.String("timestamp-ca", "", "root certificates of the authority for time, as PEM")
	accepted := flag.Uint64("accept-generation", 0, "accept this generation of a context that began again, and no other")
	needsOwn := flag.Bool("require-cosigned-context", false, "require that the quorum has cosigned the context itself")
	flag.Parse()
	require(flag.NArg() == 0, "%q is no option", flag.Arg(0))
	flag.Visit(func(given *flag.Flag) { require(given.Value.String() != "", "--%s is empty", given.Name) })
	if *policyFile == "" {
		*policyFile = inFolder("policy")
	}

	proof := openProof()
	hasNodeLog, hasOwn := exists("node-log.jsonl"), exists("context.checkpoint")
	checkSums(proof.stamp != nil, hasNodeLog, hasOwn)
	trusted := readPolicy(*policyFile)
	cosigners := trusted.check(proof.checkpoint, func(name string) bool { return name == proof.checkpoint.origin })
	if *needsOwn {
		trusted.requireOneHistory()
		require(hasOwn, "the witnesses have not cosigned the context itself: ask for an export --cosign-context")
	}
	entries := checkEntries(proof.head.context, hasNodeLog || hasOwn)
	head := proof.head
	if !hasNodeLog && !hasOwn {
		require(entries.size == head.size, "there are %d entries, and %d were signed", entries.size, head.size)
	}
	require(entries.has(head), "the entries do not have the root that was signed")

	logged := "these entries"
	if hasOwn && entries.size > head.size {
		logged = fmt.Sprintf("the first %d of these entries", head.size)
	}
	proves("the operator has signed the log %s, which has %s, unchanged and in this order", escape(proof.checkpoint.origin, false), logged)
	if len(cosigners) == 0 {
		leavesOpen("that others are shown the same history: the operator alone has signed, as far as the policy knows")
	} else {
		proves("that log has only grown since it was first shown to %s", strings.Join(cosigners, ", "))
		leavesOpen("that the witnesses are independent of the operator")
	}
	if strings.Contains(proof.checkpoint.origin, "@") {
		hint := ""
		if !*needsOwn {
			hint = ". To notice lost entries that witnesses had cosigned, give --require-cosigned-context"
		}
		leavesOpen("that no entries were lost before this log began: it is a later generation, as after a restore. Ask the operator what was lost%s", hint)
	}
	checkStamp(proof, *authority)
	var superseded uint64
	if hasNodeLog {
		superseded = checkHeads(proof, entries, hasOwn)
	} else if !hasOwn {
		leavesOpen("that the log has no second history of this context: ask for an export --with-node-log, or --cosign-context")
	}
	hasLaterOrigin := hasOwn && checkOwnCheckpoint(trusted, head, entries)
	checkGeneration(proof, superseded, *accepted, hasOwn, hasLaterOrigin)
	leavesOpen("that what was sent is true, that everything was sent, or that there are no later entries")
	leavesOpen("the times in the entries, which are from the operator's clock")

	fmt.Printf("Proven:\n%sNot proven:\n%s", strings.Join(proven, ""), strings.Join(notProven, ""))
	reservation := ""
	if same(*policyFile, inFolder("policy")) {
		fmt.Println("WARNING: the policy is the folder's own, so the operator chose the keys. Give yours with --policy.")
		reservation = ", by the folder's own policy"
	}
	if same(*script, folder) {
		fmt.Println("WARNING: the checker is the folder's own. Read it, or run a copy that you trust.")
	}
	fmt.Printf("OK: entries 1 to %d of context %s, root %x, generation %d%s\n", entries.size, quote(head.context), entries.root(), head.generation, reservation)
}

// A context can begin again while its log goes on, so the auditor's keys still fit. Only the auditor can accept that.
func checkGeneration(proof proof, superseded, accepted uint64, hasOwn, hasLaterOrigin bool) {
	generation, logGeneration := proof.head.generation, uint64(1)
	if _, digits, isLater := strings.Cut(proof.checkpoint.origin, "@"); isLater {
		logGeneration = must(strconv.ParseUint(digits, 10, 64))
	}
	// The key of a later generation can sign the superseded history again, but only under the first origin.
	if hasOwn && !hasLaterOrigin {
		require(accepted <= 1, "context.checkpoint has the history of generation 1, and generation %d is accepted: it may be a superseded history. "+
			"If the context has lost no cosigned entries, check an export without --with-node-log, and leave out --accept-generation", accepted)
	}
	finding := fmt.Sprintf("it began again, as generation %d", generation)
	if superseded > 0 {
		finding += fmt.Sprintf(", and records of earlier generations are no beginning of these entries: %d", superseded)
	} else if generation <= logGeneration && !hasLaterOrigin {
		require(accepted == 0 || accepted == generation || hasOwn, "the folder has the history of generation %d, and generation %d is accepted: "+
			"it may be a superseded history. Accept a generation only for a context that began again", generation, accepted)
		return
	}
	require(accepted == generation, "the context may have had other entries: %s. A restore or a fork does that, and so does a forger. "+
		"Ask the operator what was taken away, then give --accept-generation %d", finding, generation)
	leavesOpen("that the context never had other entries: %s. You have accepted that; ask the operator what was taken away", finding)
}

func proves(format string, values ...any) {
	proven = append(proven, fmt.Sprintf("  - "+format+"\n", values...))
}

func leavesOpen(format string, values ...any) {
	notProven = append(notProven, fmt.Sprintf("  - "+format+"\n", values...))
}

func require(holds bool, format string, values ...any) {
	if !holds {
		fmt.Fprintf(os.Stderr, "FAILED: %s\n", escape(fmt.Sprintf(format, values...), false))
		os.Exit(1)
	}
}

func must[T any](value T, err error) T {
	require(err == nil, "%v", err)
	return value
}

func inFolder(name string) string {
	return filepath.Join(folder, name)
}

func read(name string) string {
	return string(must(os.ReadFile(inFolder(name))))
}

func exists(name string) bool {
	_, err := os.Lstat(inFolder(name))
	return err == nil
}

func same(one, other string) bool {
	first, err := os.Stat(one)
	return err == nil && os.SameFile(first, must(os.Stat(other)))
}

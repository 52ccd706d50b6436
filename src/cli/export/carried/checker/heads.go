// Two ways to rule out a second history of the context: all records of the log of logs, or the context's own cosigned checkpoint.
package main

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"strings"
)

// Returns the number of records of earlier generations that are no beginning of the entries.
func checkHeads(proof proof, entries *tree, hasOwn bool) uint64 {
	var log tree
	var own, superseded, largest uint64
	eachLine("node-log.jsonl", func(line []byte) {
		var found struct {
			Context, Root    string
			Generation, Size uint64
		}
		require(json.Unmarshal(line, &found) == nil, "line %d of node-log.jsonl is no head record", log.size+1)
		state := head{found.Context, found.Generation, found.Size, unhex(found.Root)}
		written := fmt.Sprintf(`{"context":%s,"generation":%d,"size":%d,"root":"%x"}`+"\n", quote(state.context), state.generation, state.size, state.root)
		require(written == string(line), "line %d of node-log.jsonl is not as it was written", log.size+1)
		log.add(leafHash(append(appendNumbers(appendText([]byte(headHeader), state.context), state.generation, state.size), state.root[:]...)))
		if state.context != proof.head.context {
			return
		}
		if entries.has(state) {
			own++
			if state.size > largest {
				largest = state.size
			}
			return
		}
		require(state.generation < proof.head.generation,
			"line %d of node-log.jsonl has a second history of the context: size %d, root %x", log.size, state.size, state.root)
		superseded++
	})
	require(log.size == proof.checkpoint.size && log.root() == proof.checkpoint.root, "node-log.jsonl is not the log that was signed")
	require(hasOwn || entries.size == largest, "there are %d entries, and %d were signed", entries.size, largest)
	proves("that log has no second history of generation %d of the context: %d of its %d records are beginnings of these entries",
		proof.head.generation, own, log.size)
	return superseded
}

// A witness keeps one history for each origin. Returns true if the origin is that of a later generation, where witnesses began again.
func checkOwnCheckpoint(trusted policy, logged head, entries *tree) bool {
	signed := parseCheckpoint(read("context.checkpoint"))
	ledger, _, _ := strings.Cut(signed.origin, ":")
	first := fmt.Sprintf("%s:context:%x", ledger, sha256.Sum256([]byte("converge-ledger/context-origin/v1\n"+ledger+"\n"+logged.context)))
	isLater := logged.generation > 1 && signed.origin == fmt.Sprintf("%s@%d", first, logged.generation)
	require(ledger != "" && (signed.origin == first || isLater), "context.checkpoint is of another context or generation")
	cosigners := trusted.check(signed, func(name string) bool { return ledgerName(name) == ledger })
	require(entries.size == signed.size && entries.root() == signed.root, "the entries are not those of context.checkpoint")
	if len(cosigners) == 0 {
		leavesOpen("that the context has no second history: no witness of the policy has cosigned context.checkpoint")
		return isLater
	}
	proves("no other history of the context was cosigned under the origin %s by %s", escape(signed.origin, false), strings.Join(cosigners, ", "))
	leavesOpen("that the context was not changed before the witnesses first cosigned it")
	leavesOpen("that the context has not begun again since, under the origin of a later generation")
	return isLater
}

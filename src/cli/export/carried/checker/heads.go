// The log of logs. Witnesses see only that it grows; this looks for a second history of the context in it.
package main

import (
	"encoding/json"
	"fmt"
)

// Returns the number of records of earlier generations that are no beginning of the entries.
func checkHeads(proof proof, entries *tree) uint64 {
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
	require(entries.size == largest, "there are %d entries, and %d were signed", entries.size, largest)
	proves("that log has no second history of generation %d of the context: %d of its %d records are beginnings of these entries",
		proof.head.generation, own, log.size)
	return superseded
}

// The entries: each is hashed, written again, and compared with its line in both files.
package main

import (
	"bufio"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"io"
	"os"
	"regexp"
	"sort"
	"time"
)

const entryHeader = "converge-ledger/entry/v1\n"

type entry struct {
	Sequence            uint64
	Erased              bool
	Time                time.Time
	Lamport             uint64 `json:",string"`
	ID, Key, Text, Hash string
	Payload             []byte
	Metadata            map[string]string
}

// Sequences, both inclusive.
type span struct{ From, To uint64 }

func checkEntries(context string, needsEarlierRoots bool) *tree {
	entries := &tree{}
	if needsEarlierRoots {
		entries.remember()
	}
	csv := bufio.NewReader(must(os.Open(inFolder("entries.csv"))))
	continuesWith := func(expected string) bool {
		found := make([]byte, len(expected))
		_, err := io.ReadFull(csv, found)
		return err == nil && string(found) == expected
	}
	require(continuesWith(csvHeader), "entries.csv has another first row")
	var unrecorded []span
	erased := 0
	eachLine("entries.jsonl", func(line []byte) {
		sequence := entries.size + 1
		var e entry
		require(json.Unmarshal(line, &e) == nil && e.Sequence == sequence, "line %d of entries.jsonl is not entry %[1]d", sequence)
		if e.Payload == nil {
			e.Payload = []byte(e.Text)
		}
		// Times that are 2^64 ns apart have one record: only the one that it means is written again.
		e.Time = time.Unix(0, e.Time.UnixNano()).UTC()
		leaf := unhex(e.Hash)
		require(e.Erased || leafHash(e.record(context)) == leaf, "entry %d does not have its hash", sequence)
		jsonLine, csvRow := e.lines(leaf)
		require(jsonLine == string(line), "line %d of entries.jsonl is not as it was written", sequence)
		require(continuesWith(csvRow), "entries.csv does not show entry %d as it is", sequence)
		entries.add(leaf)
		if e.Erased {
			erased++
			if last := len(unrecorded) - 1; last >= 0 && unrecorded[last].To == sequence-1 {
				unrecorded[last].To = sequence
			} else {
				unrecorded = append(unrecorded, span{sequence, sequence})
			}
		} else if covered, isRecord := e.erasure(); isRecord {
			unrecorded = without(unrecorded, covered)
		}
	})
	_, err := csv.ReadByte()
	require(err == io.EOF, "entries.csv goes on after the last entry")
	if len(unrecorded) > 0 {
		require(false, "entry %d is shown as erased, and no entry records that", unrecorded[0].From)
	}
	if erased > 0 {
		leavesOpen("what the erased entries said: %d, each covered by the record of an erasure", erased)
	}
	return entries
}

func (e *entry) record(context string) []byte {
	record := appendText(appendText(appendText([]byte(entryHeader), context), e.ID), e.Key)
	record = appendNumbers(record, e.Sequence, uint64(e.Time.UnixNano()), e.Lamport)
	record = binary.BigEndian.AppendUint32(record, uint32(len(e.Metadata)))
	for _, name := range e.names() {
		record = appendText(appendText(record, name), e.Metadata[name])
	}
	digest := sha256.Sum256(e.Payload)
	return append(appendNumbers(record, uint64(len(e.Payload))), digest[:]...)
}

func (e *entry) names() (names []string) {
	for name := range e.Metadata {
		names = append(names, name)
	}
	sort.Strings(names)
	return names
}

var erasureTimes = regexp.MustCompile(`^\d{1,19} \d{1,19}$`)

// Clients can use the key of erasure records, but not their metadata.
func (e *entry) erasure() (covered span, isRecord bool) {
	isRecord = e.Key == "converge-ledger/erasure" && erasureTimes.MatchString(e.Metadata["converge-ledger/erases"]) &&
		json.Unmarshal(e.Payload, &covered) == nil && covered.From >= 1 && covered.From <= covered.To && covered.To < e.Sequence
	return covered, isRecord
}

// Takes sequences out of spans that ascend.
func without(spans []span, covered span) []span {
	first := sort.Search(len(spans), func(at int) bool { return spans[at].To >= covered.From })
	end := sort.Search(len(spans), func(at int) bool { return spans[at].From > covered.To })
	if first == end {
		return spans
	}
	var left []span
	if spans[first].From < covered.From {
		left = append(left, span{spans[first].From, covered.From - 1})
	}
	if spans[end-1].To > covered.To {
		left = append(left, span{covered.To + 1, spans[end-1].To})
	}
	return append(spans[:first], append(left, spans[end:]...)...)
}

// The proof (c2sp.org/tlog-proof): from an entry to the head of its context, and from that to a checkpoint.
package main

import (
	"encoding/base64"
	"encoding/binary"
	"strconv"
	"strings"
	"unicode/utf8"
)

const headHeader = "converge-ledger/head/v1\n"

type head struct {
	context          string
	generation, size uint64
	root             hash
}

type checkpoint struct {
	origin     string
	size       uint64
	root       hash
	text       string
	signatures []string
}

type proof struct {
	head       head
	checkpoint checkpoint
	stamp      []byte
}

// Checks all of the proof but its signatures.
func openProof() proof {
	top, note, _ := strings.Cut(read("proof.tlog-proof"), "\n\n")
	lines := strings.Split(top, "\n")
	require(len(lines) >= 3 && lines[0] == "c2sp.org/tlog-proof@v1", "proof.tlog-proof is no proof")
	extra := fields(unbase64(after(lines[1], "extra ")))
	index := number(after(lines[2], "index "))
	var path []byte
	for _, line := range lines[3:] {
		sibling := asHash(unbase64(line))
		path = append(path, sibling[:]...)
	}
	extra.header("converge-ledger/two-steps/v1\n")
	headRecord, entryRecord, entryPath := extra.sized(), extra.sized(), extra.sized()
	stamped, stamp, stampPath := extra.sized(), extra.sized(), extra.sized()
	require(len(extra) == 0, "the proof has bytes after its last field")

	record := fields(headRecord)
	record.header(headHeader)
	head := head{string(record.sized()), record.u64(), record.u64(), asHash(record)}
	require(utf8.ValidString(head.context), "the id of the context is not UTF-8")
	record = fields(entryRecord)
	record.header(entryHeader)
	context, _, _, sequence := record.sized(), record.sized(), record.sized(), record.u64()
	require(string(context) == head.context && includes(head.root, head.size, sequence-1, entryRecord, entryPath),
		"the entry of the proof is not in its context")

	require(note == read("checkpoint"), "the file checkpoint is not that of the proof")
	signed := parseCheckpoint(note)
	require(includes(signed.root, signed.size, index, headRecord, path), "the checkpoint does not have this state of the context")
	if len(stamped)+len(stamp)+len(stampPath) == 0 {
		return proof{head, signed, nil}
	}
	require(string(stamped) == read("stamp.checkpoint") && string(stamp) == read("stamp.tsr"), "the stamp is not that of the proof")
	tree := parseCheckpoint(string(stamped))
	require(includes(tree.root, tree.size, index, headRecord, stampPath), "the stamped checkpoint does not have this state of the context")
	return proof{head, signed, stamp}
}

func parseCheckpoint(note string) checkpoint {
	lines := strings.Split(note, "\n")
	require(len(lines) >= 6 && lines[3] == "" && lines[len(lines)-1] == "", "a checkpoint is malformed")
	text := strings.Join(lines[:4], "\n")
	return checkpoint{lines[0], number(lines[1]), asHash(unbase64(lines[2])), text, lines[4 : len(lines)-1]}
}

// What is left to read of a record.
type fields []byte

func (rest *fields) take(count uint64) []byte {
	require(count <= uint64(len(*rest)), "a record in the proof ends too early")
	taken := (*rest)[:count]
	*rest = (*rest)[count:]
	return taken
}

func (rest *fields) header(text string) {
	require(string(rest.take(uint64(len(text)))) == text, "a record in the proof does not begin with %q", text)
}

func (rest *fields) sized() []byte {
	return rest.take(uint64(binary.BigEndian.Uint32(rest.take(4))))
}

func (rest *fields) u64() uint64 {
	return binary.BigEndian.Uint64(rest.take(8))
}

func appendText(record []byte, text string) []byte {
	return append(binary.BigEndian.AppendUint32(record, uint32(len(text))), text...)
}

func appendNumbers(record []byte, numbers ...uint64) []byte {
	for _, value := range numbers {
		record = binary.BigEndian.AppendUint64(record, value)
	}
	return record
}

func after(line, prefix string) string {
	require(strings.HasPrefix(line, prefix), "a line that should begin with %q does not", prefix)
	return line[len(prefix):]
}

func number(text string) uint64 {
	value, err := strconv.ParseUint(text, 10, 64)
	require(err == nil && strconv.FormatUint(value, 10) == text, "%.40q is no number", text)
	return value
}

func unbase64(text string) []byte {
	bytes, err := base64.StdEncoding.DecodeString(text)
	require(err == nil && base64.StdEncoding.EncodeToString(bytes) == text, "%.40q is not base64", text)
	return bytes
}

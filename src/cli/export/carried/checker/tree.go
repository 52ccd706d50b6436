// Merkle trees (RFC 9162, section 2.1).
package main

import (
	"bufio"
	"crypto/sha256"
	"encoding/hex"
	"math/bits"
	"os"
)

type hash = [sha256.Size]byte

func asHash(bytes []byte) hash {
	require(len(bytes) == sha256.Size, "a hash has %d bytes", len(bytes))
	return *(*hash)(bytes)
}

func unhex(text string) hash {
	return asHash(must(hex.DecodeString(text)))
}

func leafHash(record []byte) hash {
	return sha256.Sum256(append([]byte{0}, record...))
}

func parent(left, right hash) hash {
	return sha256.Sum256(append(append([]byte{1}, left[:]...), right[:]...))
}

func includes(root hash, size, index uint64, record, path []byte) bool {
	if index >= size {
		return false
	}
	node := leafHash(record)
	for last := size - 1; last > 0; index, last = index/2, last/2 {
		if index == last && index%2 == 0 {
			continue
		}
		if len(path) < sha256.Size {
			return false
		}
		sibling := asHash(path[:sha256.Size])
		path = path[sha256.Size:]
		if index%2 == 1 {
			node = parent(sibling, node)
		} else {
			node = parent(node, sibling)
		}
	}
	return len(path) == 0 && node == root
}

// A tree that grows. Only the roots of its perfect subtrees are in memory.
type tree struct {
	size  uint64
	peaks []hash
	// Every node after its children, if earlier roots are needed.
	file  *os.File
	nodes *bufio.Writer
}

func (t *tree) remember() {
	t.file = must(os.CreateTemp("", "tree"))
	os.Remove(t.file.Name())
	t.nodes = bufio.NewWriter(t.file)
}

func (t *tree) add(node hash) {
	for rest := t.size; ; rest /= 2 {
		if t.nodes != nil {
			must(t.nodes.Write(node[:]))
		}
		if rest%2 == 0 {
			break
		}
		last := len(t.peaks) - 1
		node, t.peaks = parent(t.peaks[last], node), t.peaks[:last]
	}
	t.peaks = append(t.peaks, node)
	t.size++
}

func (t *tree) root() hash {
	return fold(t.peaks)
}

// Tells if the tree once had this size and root.
func (t *tree) has(state head) bool {
	if state.size >= t.size {
		return state.size == t.size && t.root() == state.root
	}
	must(0, t.nodes.Flush())
	var peaks []hash
	for rest, end := state.size, int64(0); rest > 0; {
		leaves := uint64(1) << (bits.Len64(rest) - 1)
		rest, end = rest-leaves, end+2*int64(leaves)-1
		var peak hash
		must(t.file.ReadAt(peak[:], (end-1)*sha256.Size))
		peaks = append(peaks, peak)
	}
	return fold(peaks) == state.root
}

func fold(peaks []hash) hash {
	switch len(peaks) {
	case 0:
		return sha256.Sum256(nil)
	case 1:
		return peaks[0]
	}
	return parent(peaks[0], fold(peaks[1:]))
}

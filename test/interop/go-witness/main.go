// A witness for one log, made of Go's note and tlog packages and nothing of the ledger. Its argument is the log's verifier key.
// It prints its own key and address, and ends with its standard input.
package main

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"
)

const name = "go.example/witness"

type witness struct {
	sync.Mutex
	log     note.Verifier
	private ed25519.PrivateKey
	id      uint32
	seen    tlog.Tree
	signed  string
}

func (w *witness) Name() string    { return name }
func (w *witness) KeyHash() uint32 { return w.id }

func (w *witness) Sign(text []byte) ([]byte, error) {
	now := time.Now().Unix()
	signature := ed25519.Sign(w.private, fmt.Appendf(nil, "cosignature/v1\ntime %d\n%s", now, text))
	return append(binary.BigEndian.AppendUint64(nil, uint64(now)), signature...), nil
}

func (w *witness) add(request string) (status int, answer string) {
	head, signed, _ := strings.Cut(request, "\n\n")
	opened, err := note.Open([]byte(signed), note.VerifierList(w.log))
	if err != nil {
		return 403, err.Error()
	}
	lines := strings.Split(head, "\n")
	var proof tlog.TreeProof
	for _, line := range lines[1:] {
		hash, err := tlog.ParseHash(line)
		if err != nil {
			return 400, err.Error()
		}
		proof = append(proof, hash)
	}
	fields := strings.Split(opened.Text, "\n")
	size, sizeErr := strconv.ParseInt(fields[1], 10, 64)
	root, rootErr := tlog.ParseHash(fields[2])
	if fields[0] != w.log.Name() || sizeErr != nil || rootErr != nil {
		return 400, "no checkpoint of the log"
	}
	w.Lock()
	defer w.Unlock()
	if lines[0] != fmt.Sprintf("old %d", w.seen.N) {
		return 409, fmt.Sprintf("%d\n", w.seen.N)
	}
	if w.seen.N > 0 {
		if err := tlog.CheckTree(proof, size, root, w.seen.N, w.seen.Hash); err != nil {
			return 422, err.Error()
		}
	}
	w.seen = tlog.Tree{N: size, Hash: root}
	w.signed = signed
	cosigned, err := note.Sign(&note.Note{Text: opened.Text}, w)
	if err != nil {
		return 500, err.Error()
	}
	return 200, string(cosigned[len(opened.Text)+1:])
}

func (w *witness) ServeHTTP(response http.ResponseWriter, request *http.Request) {
	if request.URL.Path == fmt.Sprintf("/below/%x/checkpoint", sha256.Sum256([]byte(w.log.Name()))) {
		w.Lock()
		defer w.Unlock()
		io.WriteString(response, w.signed)
		return
	}
	if request.Method != "POST" || request.URL.Path != "/below/add-checkpoint" {
		http.NotFound(response, request)
		return
	}
	body, _ := io.ReadAll(request.Body)
	status, answer := w.add(string(body))
	if status == 409 {
		response.Header().Set("Content-Type", "text/x.tlog.size")
	}
	response.WriteHeader(status)
	io.WriteString(response, answer)
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func main() {
	public, private, _ := ed25519.GenerateKey(nil)
	typed := append([]byte{4}, public...)
	digest := sha256.Sum256(append([]byte(name+"\n"), typed...))
	w := &witness{log: must(note.NewVerifier(os.Args[1])), private: private, id: binary.BigEndian.Uint32(digest[:])}
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	fmt.Printf("%s+%08x+%s http://%s/below/\n", name, w.id, base64.StdEncoding.EncodeToString(typed), listener.Addr())
	go http.Serve(listener, w)
	io.Copy(io.Discard, os.Stdin)
}

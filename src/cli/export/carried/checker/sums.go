// SHA256SUMS, more strictly than sha256sum reads it: every file, no other, and in one form.
package main

import (
	"crypto/sha256"
	"fmt"
	"io"
	"io/fs"
	"os"
	"sort"
	"strings"
)

func checkSums(hasStamp, hasNodeLog, hasOwn bool) {
	names := strings.Fields("README.txt check.sh checkpoint entries.csv entries.jsonl policy proof.tlog-proof")
	for _, name := range strings.Fields("main sums proof policy stamp tree entries lines heads") {
		names = append(names, "checker/"+name+".go")
	}
	if hasStamp {
		names = append(names, "stamp.checkpoint", "stamp.tsr")
	}
	if hasNodeLog {
		names = append(names, "node-log.jsonl")
	}
	if hasOwn {
		names = append(names, "context.checkpoint")
	}
	sort.Strings(names)
	belongs := map[string]bool{".": true, "checker": true, "SHA256SUMS": true}
	sums := ""
	for _, name := range names {
		belongs[name] = true
		file, digest := must(os.Open(inFolder(name))), sha256.New()
		must(io.Copy(digest, file))
		file.Close()
		sums += fmt.Sprintf("%x  %s\n", digest.Sum(nil), name)
	}
	require(sums == read("SHA256SUMS"), "the folder is not as SHA256SUMS describes it")
	fs.WalkDir(os.DirFS(folder), ".", func(name string, _ fs.DirEntry, err error) error {
		require(err == nil, "%v", err)
		require(belongs[name], "%s does not belong to the export", name)
		return nil
	})
}

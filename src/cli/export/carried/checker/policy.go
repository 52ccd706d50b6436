// Whose signatures make a checkpoint count (c2sp.org/tlog-policy, signed-note, tlog-cosignature).
package main

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"os"
	"strings"
	"time"
)

const logKey, witnessKey = 1, 4

type key struct {
	name, id string
	public   ed25519.PublicKey
}

type witness struct {
	name string
	key  key
}

type group struct {
	name      string
	threshold uint64
	members   []string
}

type policy struct {
	logs      []key
	witnesses []witness
	groups    []group
	quorum    string
}

func readPolicy(file string) (parsed policy) {
	defined, isMember, hasKey := map[string]bool{"none": true}, map[string]bool{"none": true}, map[string]bool{}
	define := func(name string) {
		require(!defined[name], "the policy has the name %q twice", name)
		defined[name] = true
	}
	text := strings.TrimPrefix(string(must(os.ReadFile(file))), "\ufeff")
	require(!strings.Contains(text, "\x00"), "the policy has zero bytes, as text in UTF-16 has: save it as UTF-8")
	for index, line := range strings.Split(text, "\n") {
		switch words := strings.Fields(line); {
		case len(words) == 0 || words[0][0] == '#':
		case words[0] == "log" && (len(words) == 2 || len(words) == 3):
			parsed.logs = append(parsed.logs, parseKey(words[1], logKey))
		case words[0] == "witness" && (len(words) == 3 || len(words) == 4):
			key := parseKey(words[2], witnessKey)
			require(!hasKey[string(key.public)], "two witnesses of the policy have the same key")
			hasKey[string(key.public)] = true
			define(words[1])
			parsed.witnesses = append(parsed.witnesses, witness{words[1], key})
		case words[0] == "group" && len(words) >= 4:
			members := words[3:]
			threshold, isWord := map[string]uint64{"any": 1, "all": uint64(len(members))}[words[2]]
			if !isWord {
				threshold = number(words[2])
			}
			require(threshold >= 1 && threshold <= uint64(len(members)), "group %q has an impossible threshold", words[1])
			for _, member := range members {
				require(defined[member] && !isMember[member], "%q is unknown in the policy, or a member twice", member)
				isMember[member] = true
			}
			define(words[1])
			parsed.groups = append(parsed.groups, group{words[1], threshold, members})
		case words[0] == "quorum" && len(words) == 2 && parsed.quorum == "" && defined[words[1]]:
			parsed.quorum = words[1]
		default:
			require(false, "line %d of the policy is no log, witness, group or first quorum of known names", index+1)
		}
	}
	require(parsed.quorum != "", "the policy has no quorum")
	return parsed
}

func parseKey(text string, kind byte) key {
	parts := strings.SplitN(text, "+", 3)
	require(len(parts) == 3, "%q is no verifier key", text)
	typed := unbase64(parts[2])
	id := sha256.Sum256(append([]byte(parts[0]+"\n"), typed...))
	require(len(typed) == 1+ed25519.PublicKeySize && typed[0] == kind && fmt.Sprintf("%x", id[:4]) == parts[1],
		"%q is no Ed25519 key of type %d with that id", text, kind)
	return key{parts[0], string(id[:4]), typed[1:]}
}

// Requires the quorum, and a signature by a key whose name may sign. Returns who has cosigned, and when.
func (trusted policy) check(signed checkpoint, maySign func(name string) bool) (cosigners []string) {
	isSigned, met := false, map[string]bool{"none": true}
	for _, line := range signed.signatures {
		name, encoded, _ := strings.Cut(after(line, "— "), " ")
		bytes := unbase64(encoded)
		require(len(bytes) > 4, "the signature of %s is too short", name)
		id, signature := string(bytes[:4]), bytes[4:]
		for _, log := range trusted.logs {
			if log.name == name && log.id == id && maySign(name) {
				require(ed25519.Verify(log.public, []byte(signed.text), signature), "the signature of the log is wrong")
				isSigned = true
			}
		}
		for _, witness := range trusted.witnesses {
			if witness.key.name == name && witness.key.id == id {
				require(len(signature) > 8, "the cosignature of %s is too short", witness.name)
				seconds := binary.BigEndian.Uint64(signature)
				message := fmt.Sprintf("cosignature/v1\ntime %d\n%s", seconds, signed.text)
				require(ed25519.Verify(witness.key.public, []byte(message), signature[8:]), "the cosignature of %s is wrong", witness.name)
				met[witness.name] = true
				when := time.Unix(int64(seconds), 0).UTC().Format(time.RFC3339)
				cosigners = append(cosigners, fmt.Sprintf("%s (cosigned %s)", escape(witness.name, false), when))
			}
		}
	}
	require(isSigned, "no key in a line `log` of the policy has signed the checkpoint of %s; it needs the key of that name, not that of a context. "+
		"A new name may be a restore or a forgery: take a key only from a source that you trust", signed.origin)
	for _, group := range trusted.groups {
		count := uint64(0)
		for _, member := range group.members {
			if met[member] {
				count++
			}
		}
		met[group.name] = count >= group.threshold
	}
	require(met[trusted.quorum], "the cosignatures do not meet the quorum %s of the policy", trusted.quorum)
	return cosigners
}

// Returns all of a log's origin before the name of its node.
func ledgerName(origin string) string {
	if slash := strings.LastIndex(origin, "/"); slash > 0 {
		return origin[:slash]
	}
	return ""
}

// Requires that the policy cannot be met for two histories of a context: under two ledger names, or by separate witnesses.
func (trusted policy) requireOneHistory() {
	twice := map[string]bool{"none": true}
	for _, group := range trusted.groups {
		count := uint64(len(group.members))
		for _, member := range group.members {
			if twice[member] {
				count++
			}
		}
		twice[group.name] = count >= 2*group.threshold
	}
	require(!twice[trusted.quorum], "the quorum %s can be met for two histories at once: it must need more than half of its witnesses", trusted.quorum)
	for _, log := range trusted.logs {
		first, other := ledgerName(trusted.logs[0].name), ledgerName(log.name)
		require(first == other, "the policy has keys of the ledgers %q and %q, and each could have its own history", first, other)
	}
}

// The trusted time (RFC 3161). OpenSSL checks its signature and certificates.
package main

import (
	"bytes"
	"crypto/sha256"
	"encoding/asn1"
	"fmt"
	"os/exec"
	"time"
)

// The beginning of a TimeStampResp.
type response struct {
	Status asn1.RawValue
	Token  struct {
		Type asn1.ObjectIdentifier
		Data struct {
			Version int
			Digests asn1.RawValue
			Content struct {
				Type asn1.ObjectIdentifier
				Info []byte `asn1:"explicit,tag:0"`
			}
		} `asn1:"explicit,tag:0"`
	}
}

// The beginning of a TSTInfo.
type stampInfo struct {
	Version int
	Policy  asn1.RawValue
	Imprint struct {
		Algorithm asn1.RawValue
		Digest    []byte
	}
	Serial, Time asn1.RawValue
	Accuracy     struct {
		Seconds int32 `asn1:"optional"`
		Millis  int32 `asn1:"optional,tag:0"`
		Micros  int32 `asn1:"optional,tag:1"`
	} `asn1:"optional"`
}

func checkStamp(proof proof, authority string) {
	if proof.stamp == nil {
		require(authority == "", "--timestamp-ca was given, and the folder has no stamp")
		return
	}
	var outer response
	var info stampInfo
	_, err := asn1.Unmarshal(proof.stamp, &outer)
	if err == nil {
		_, err = asn1.Unmarshal(outer.Token.Data.Content.Info, &info)
	}
	require(err == nil, "stamp.tsr is no timestamp: %v", err)
	digest := sha256.Sum256([]byte(read("stamp.checkpoint")))
	require(bytes.Equal(info.Imprint.Digest, digest[:]), "the stamp is of another checkpoint")
	if authority == "" {
		leavesOpen("the time of the stamp: give the certificate of its authority with --timestamp-ca")
		return
	}
	made := must(time.Parse("20060102150405Z", string(info.Time.Bytes)))
	// Certificates count as they were then, so that a folder outlives them.
	said, err := exec.Command("openssl", "ts", "-verify", "-in", inFolder("stamp.tsr"), "-data", inFolder("stamp.checkpoint"),
		"-CAfile", authority, "-attime", fmt.Sprint(made.Unix())).CombinedOutput()
	require(err == nil, "OpenSSL does not accept the stamp (%v): %s", err, bytes.ReplaceAll(said, []byte("\n"), []byte(" ")))
	within := info.Accuracy
	latest := made.Add(time.Duration(within.Seconds)*time.Second + time.Duration(within.Millis)*time.Millisecond + time.Duration(within.Micros)*time.Microsecond)
	proves("entries 1 to %d existed before %s", proof.head.size, latest.Format(time.RFC3339Nano))
}

// The one way in which an entry is written as JSON and as CSV.
package main

import (
	"bufio"
	"bytes"
	"encoding/base64"
	"fmt"
	"os"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

const csvHeader = "\ufeffsequence,time,lamport,id,key,form,payload,metadata,hash\r\n"
const cellCharactersMax = 15000

// A payload of 4 MiB with every byte escaped fits.
const lineBytesMax = 32 << 20

func (e *entry) lines(leaf hash) (jsonLine, csvRow string) {
	digits := fmt.Sprintf("%x", leaf)
	if e.Erased {
		return fmt.Sprintf(`{"sequence":%d,"erased":true,"hash":"%s"}`+"\n", e.Sequence, digits),
			fmt.Sprintf("%d,,,,,erased,,,%s\r\n", e.Sequence, cell(digits))
	}
	field, form, payload := "text", "text", string(e.Payload)
	if !utf8.Valid(e.Payload) || bytes.IndexByte(e.Payload, 0) >= 0 {
		field, form, payload = "payload", "base64", base64.StdEncoding.EncodeToString(e.Payload)
	}
	var pairs []string
	for _, name := range e.names() {
		pairs = append(pairs, quote(name)+":"+quote(e.Metadata[name]))
	}
	metadata, time := "{"+strings.Join(pairs, ",")+"}", e.Time.Format("2006-01-02T15:04:05.000000000Z")
	jsonLine = fmt.Sprintf(`{"sequence":%d,"time":"%s","lamport":"%d","id":%s,"key":%s,"%s":%s,"metadata":%s,"hash":"%s"}`+"\n",
		e.Sequence, time, e.Lamport, quote(e.ID), quote(e.Key), field, quote(payload), metadata, digits)
	csvRow = fmt.Sprintf("%d,%s,%s,%s,%s,%s,%s,%s,%s\r\n",
		e.Sequence, time, cell(fmt.Sprint(e.Lamport)), cell(e.ID), cell(e.Key), form, cell(payload), cell(metadata), cell(digits))
	return jsonLine, csvRow
}

// Where a spreadsheet that splits at semicolons would see a formula.
var laterFormula = regexp.MustCompile(`;([ "]*[-=+@])`)

func cell(text string) string {
	shown := escape(text, false)
	if strings.Contains(shown, ";") {
		shown = laterFormula.ReplaceAllString(shown, ";'$1")
	}
	count := 0
	for at := range shown {
		if count++; count > cellCharactersMax {
			shown = shown[:at] + "…"
			break
		}
	}
	return `"'` + strings.ReplaceAll(shown, `"`, `""`) + `"`
}

func quote(text string) string {
	return `"` + escape(text, true) + `"`
}

// Characters that hide text or reorder it.
var hidden = [][2]rune{
	{0xad, 0xad}, {0x61c, 0x61c}, {0x180e, 0x180e}, {0x200b, 0x200f}, {0x2028, 0x202e},
	{0x2060, 0x206f}, {0xfeff, 0xfeff}, {0xfff9, 0xfffb}, {0xe0000, 0xe007f},
}

func escape(text string, asJSON bool) string {
	var out strings.Builder
	out.Grow(len(text))
	for _, char := range text {
		isHidden := unicode.IsControl(char)
		for at := 0; at < len(hidden) && char >= hidden[at][0]; at++ {
			isHidden = char <= hidden[at][1]
		}
		if short := strings.IndexRune("\n\"\\\b\f\r\t", char); short == 0 || (short > 0 && asJSON) {
			out.Write([]byte{'\\', `n"\bfrt`[short]})
		} else if isHidden {
			for _, unit := range utf16.Encode([]rune{char}) {
				fmt.Fprintf(&out, `\u%04x`, unit)
			}
		} else {
			out.WriteRune(char)
		}
	}
	return out.String()
}

// Lines come with their ends.
func eachLine(name string, take func(line []byte)) {
	lines := bufio.NewScanner(must(os.Open(inFolder(name))))
	lines.Buffer(make([]byte, 1<<16), lineBytesMax)
	lines.Split(func(data []byte, atEnd bool) (int, []byte, error) {
		if end := bytes.IndexByte(data, '\n') + 1; end > 0 {
			return end, data[:end], nil
		}
		require(!atEnd || len(data) == 0, "the last line of %s has no end", name)
		return 0, nil, nil
	})
	for lines.Scan() {
		take(lines.Bytes())
	}
	require(lines.Err() == nil, "%s: %v", name, lines.Err())
}

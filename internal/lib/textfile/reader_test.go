package textfile

import (
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

func TestReader(t *testing.T) {
	const want = "aé\nb\n"
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	if _, err := w.Write([]byte(want)); errors.Join(err, w.Close()) != nil {
		t.Fatal("gzip:", err)
	}
	for in, fault := range map[string]string{
		want: "", "\ufeffaé\r\n\ufeffb\r\n": "", "aé\rb\r": "", "a\xe9\nb\n": "", packed.String(): "",
		"\xff\xfea\x00\xe9\x00\r\x00\n\x00b\x00\n\x00": "",
		"\x00a\x00\xe9\x00\n\x00b\x00\n":               "",
		"a\n\xcc\xee\xf1\xea\xe2\xe0":                  "f:2: the encoding is not UTF-8, UTF-16",
		"é\n\xe9\n":                                    "f:2: UTF-8 is mixed",
		"abcd\n\x00":                                   "f:2: contains a NUL",
		"PK\x03\x04":                                   "f: is a workbook",
		packed.String()[:packed.Len()-4]:               "unexpected EOF",
	} {
		r := NewReader("f", iotest.OneByteReader(strings.NewReader(in)))
		got, err := io.ReadAll(r)
		if fault == "" && (err != nil || string(got) != want) || fault != "" && (err == nil || !strings.Contains(err.Error(), fault)) {
			t.Errorf("Read(%q) = %q, %v; want %q or the error %q", in, got, err, want, fault)
		}
		if noted := len(r.Notes) > 0; fault == "" && noted != (in == "a\xe9\nb\n") {
			t.Errorf("notes on %q = %q; want one only for Windows-1252", in, r.Notes)
		}
	}
}

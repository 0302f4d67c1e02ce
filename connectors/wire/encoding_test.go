package wire

import (
	"compress/gzip"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire/internal/wiretest"
)

func asGzip(t *testing.T, text string) string {
	var b strings.Builder
	w := gzip.NewWriter(&b)
	if _, err := w.Write([]byte(text)); err != nil || w.Close() != nil {
		t.Fatal("gzip:", err)
	}
	return b.String()
}

func asUTF16(t *testing.T, text string, littleEndian unicode.Endianness) string {
	text, err := unicode.UTF16(littleEndian, unicode.IgnoreBOM).NewEncoder().String(text)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func TestRejectsNameTheirCause(t *testing.T) {
	d := newDecoder(t)
	for value, want := range map[string]string{
		"":                      "to delete, send a null",
		asGzip(t, counted)[:40]: "truncated gzip",
		asGzip(t, counted+strings.Repeat(" ", MaxRecordBytes)): "after gzip",
		asGzip(t, asGzip(t, counted)):                          "gzip inside gzip",
		asUTF16(t, counted, true)[:41]:                         "UTF-16",
		"\xff\xfe\x3d\xd8a\x00":                                "UTF-16",
		"\xff\xfe\x00\x00{\x00\x00\x00":                        "UTF-32",
		"\x00\x00\x00\x00\x11\x0ashirt":                        "magic byte",
		"\x28\xb5\x2f\xfd\x00":                                 "zstd",
		edit(t, "85123A", "caf\xe9"):                           "Windows-1252",
		edit(t, "2.55", "1.002,55"):                            "comma",
		edit(t, "51.5", "51,5"):                                "comma",
		edit(t, `"85123A"`, "85123"):                           "leading zeros",
		edit(t, "00.123Z", "00"):                               "no time zone",
		`{"id":"1","source":"s","type":"product","time":1795251600,"sku":"a","gtin":"36000291452"}`: "leading zeros",
	} {
		e := wiretest.Decode(t, d, connectors.RawRecord{Value: []byte(value)})
		if e.Reject == nil || !strings.Contains(wiretest.FieldOf(e.Reject.Fields, FieldHint), want) {
			t.Errorf("Decode(%.60q) = %+v; want a hint with %q", value, e.Reject, want)
		}
	}
}

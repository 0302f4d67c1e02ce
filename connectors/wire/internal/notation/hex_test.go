package notation

import (
	"strings"
	"testing"
)

func TestIsHex(t *testing.T) {
	for at := range 19 {
		for c := range 256 {
			text := []byte("0123456789abcdefAF9")
			text[at] = byte(c)
			if got, want := IsHex(text), strings.IndexByte("0123456789abcdefABCDEF", byte(c)) >= 0; got != want {
				t.Fatalf("IsHex(%q) = %v; want %v", text, got, want)
			}
		}
	}
}

func TestTagsInBase64(t *testing.T) {
	for text, want := range map[string]string{
		"3034257BF4OO194000000001": "", "E28O1160": "", "shirt": "", "TAG-17": "TAG-17", "T17": "T17",
		"PALLET-000000123": "PALLET-000000123", "4gAAFyIRAUQYkAAB": "E20000172211014418900001",
		"MDQAAAAAAAAAAAAB": "303400000000000000000001", "MzAzNDI1N2JmNDAwMTk0MDAwMDAwMDAx": "3034257bf400194000000001",
	} {
		if got, _ := RespellTag([]byte(text)); string(got) != want {
			t.Errorf("RespellTag(%q) = %q; want %q", text, got, want)
		}
	}
}

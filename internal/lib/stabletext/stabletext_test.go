package stabletext

import (
	"hash/crc32"
	"testing"
	"unicode"
)

func TestToLower(t *testing.T) {
	for text, want := range map[string]string{
		"Ann@Example.ORG": "ann@example.org",
		"ÄÖ İ Σ 王":        "äö i σ 王",
		"A\uA7CB\uA7DC":   "a\uA7CB\uA7DC", // these capitals came with Unicode 16
	} {
		if got := ToLower(text); got != want {
			t.Errorf("ToLower(%q) = %q; want %q", text, got, want)
		}
	}
}

// The checksum is that of strings.ToLower in Go 1.26, which built the releases up to 0.4.0.
func TestToLowerOfEveryCharacterIsAsReleased(t *testing.T) {
	var all []rune
	for r := range unicode.MaxRune + 1 {
		all = append(all, r)
	}
	if got, want := crc32.ChecksumIEEE([]byte(ToLower(string(all)))), uint32(655100489); got != want {
		t.Errorf("checksum = %d; want %d", got, want)
	}
}

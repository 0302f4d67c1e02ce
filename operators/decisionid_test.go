package operators

import (
	"encoding/hex"
	"testing"
)

// Any byte in any position is either packed so that it comes back, or refused.
func TestPackDecisionID(t *testing.T) {
	const id = "d-0123456789abcdef0123456789abcd"
	for at := range len(id) {
		for c := range 256 {
			changed := []byte(id)
			changed[at] = byte(c)
			raw, err := hex.DecodeString(string(changed[2:]))
			want := err == nil && DecisionIDPrefix+hex.EncodeToString(raw) == string(changed)
			if packed, ok := PackDecisionID(string(changed)); ok != want || ok && string(packed[:]) != string(raw) {
				t.Fatalf("%q gives %x, %v; want %x, %v", changed, packed, ok, raw, want)
			}
		}
	}
	if _, ok := PackDecisionID(id[:len(id)-2]); ok {
		t.Error("a short id was packed")
	}
}

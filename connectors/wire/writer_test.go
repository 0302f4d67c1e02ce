package wire

import "testing"

func TestAppendPlain(t *testing.T) {
	const text = "abcdefghijklmnopqrstuvwxyz"
	for n := range len(text) {
		for room := range 2 * len(text) {
			got := appendPlain(append(make([]byte, 0, 1+room), '['), text[:n])
			if want := `["` + text[:n] + `"`; string(got) != want {
				t.Fatalf("appendPlain(%q) with room for %d = %s; want %s", text[:n], room, got, want)
			}
		}
	}
}

package explanation

import (
	"strings"
	"testing"
)

// Facts that were damaged give a poor explanation, never a panic or one without
// end.
func FuzzRender(f *testing.F) {
	var facts factWriter
	for _, n := range []int64{1, 8} {
		facts.writeInt(n)
		facts.writeString("p1")
	}
	f.Add(facts.b, facts.b)
	f.Add([]byte{}, []byte{2, 1, 'A', 4, 0, 0, 0, 2, 0})
	f.Fuzz(func(t *testing.T, plan, lines []byte) {
		d := &Decision{Plan: plan, Lines: lines}
		row, listed := d.render(&Subject{})
		if got := len(row.Places) + len(row.Plans); got > len(plan) {
			t.Errorf("%d places and plans from %d bytes", got, len(plan))
		}
		if got := len(renderLines(nil, lines, listed)); got > len(lines) {
			t.Errorf("%d lines from %d bytes", got, len(lines))
		}
	})
}

// A long name is explained in full.
func TestFactsKeepNamesAndNumbers(t *testing.T) {
	var f factWriter
	long := strings.Repeat("x", 512)
	for _, n := range []int64{0, -1, 1 << 62, -1 << 62} {
		f.writeInt(n)
		f.writeString(long[:n&0xff])
	}
	k := factReader{b: f.b}
	for _, want := range []int64{0, -1, 1 << 62, -1 << 62} {
		if n, s := k.readInt(), k.readString(); n != want || s != long[:want&0xff] {
			t.Errorf("read %d and %d bytes; want %d and %d", n, len(s), want, want&0xff)
		}
	}
	if k.broken || len(k.b) > 0 {
		t.Errorf("broken %v, %d bytes left; want all read", k.broken, len(k.b))
	}
	if k.readInt(); !k.broken {
		t.Error("reading beyond the end is not noticed")
	}
}

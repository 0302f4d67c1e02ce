package operators

import (
	"math"
	"testing"

	"anabranch.dev/state"
)

// countingReader has the rows a, b and d, also as a broadcast table. It counts the rows that scans read.
type countingReader struct {
	Reader
	reads int
}

func (r *countingReader) ScanRows(t *state.Table, prefix, from string, fn func(string, state.Visitable) bool) {
	rows := map[string]state.Visitable{"a": &Field{Value: "a"}, "b": &Field{Value: "b"}, "d": &Field{Value: "d"}}
	mapReader{rows: rows}.ScanRows(t, prefix, from, func(row string, value state.Visitable) bool {
		r.reads++
		return fn(row, value)
	})
}

func (r *countingReader) ScanBroadcast(t *state.Table, prefix, from string, fn func(string, state.Visitable) bool) {
	r.ScanRows(t, prefix, from, fn)
}

func TestSeekReadsAtMostOneRow(t *testing.T) {
	for _, c := range []struct{ prefix, from, want string }{
		{"", "", "a"}, {"", "b", "b"}, {"", "c", "d"}, {"b", "", "b"}, {"b", "c", ""},
	} {
		r := new(countingReader)
		row, value := Seek(r, Table[Field]{}, c.prefix, c.from)
		if row != c.want || (value == nil) != (c.want == "") || r.reads != len(c.want) {
			t.Errorf("%+v: got %q, %v after %d reads", c, row, value, r.reads)
		}
	}
}

func TestScanPageReadsOneRowBeyondItsLimit(t *testing.T) {
	for _, c := range []struct {
		from       string
		limit      int
		rows, next string
	}{{"", 1, "a", "b"}, {"", 2, "ab", "d"}, {"b", 2, "bd", ""}, {"", math.MaxInt, "abd", ""}, {"e", 1, "", ""}} {
		for _, isBroadcast := range []bool{false, true} {
			r := new(countingReader)
			var rows, next string
			visit := func(_ string, f *Field) { rows += f.Value }
			if isBroadcast {
				next = ScanBroadcastPage(r, Broadcast[Field]{new(ReadPort)}, c.from, c.limit, visit)
			} else {
				next = ScanPage(r, Table[Field]{}, c.from, c.limit, visit)
			}
			if rows != c.rows || next != c.next || r.reads != len(c.rows+c.next) {
				t.Errorf("%+v, broadcast %t: got %q, next %q after %d reads", c, isBroadcast, rows, next, r.reads)
			}
		}
	}
}

package report

import (
	"strconv"
	"strings"
	"testing"

	"anabranch.dev/operators"
)

func TestRowIndexFindsWhatTheMapHas(t *testing.T) {
	var index rowIndex
	rows := map[string]*row{}
	check := func(key string) {
		if got := index.findRow(rows, []byte(key), index.findSlot(rows, []byte(key))); got != rows[key] {
			t.Fatalf("findRow(%q) among %d rows = %p; want %p", key, len(rows), got, rows[key])
		}
	}
	// Short and long keys, of which some differ only in zeros or beyond a slot's length.
	endings := []string{"", "\x00", "\x00\x00", strings.Repeat("x", 18), strings.Repeat("x", 30), strings.Repeat("x", 31)}
	for n := range maxRows + 1 {
		key := operators.RowKey(strconv.Itoa(n/len(endings)), endings[n%len(endings)])
		check(key)
		rows[key] = new(row)
		check(key)
	}
	for key := range rows {
		check(key)
	}
}

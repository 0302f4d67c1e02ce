package pebblestate

import (
	"strconv"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"anabranch.dev/state"
)

// Customers' rows change in turn, among new rows such as orders. Each comes round only after 10 MiB
// of the log, but still several times in a run.
func TestRowsThatChangeAgainWithinARunAreNotEncodedEachTime(t *testing.T) {
	const customers, rounds, perEntry = 5000, 4, 100
	s := start(t, Options{FS: vfs.NewMem(), FlushEvery: 1 << 62})
	text, lastRound := strings.Repeat("x", 2<<10), 0
	for n := range customers * rounds {
		if n == customers*(rounds-1) {
			lastRound = s.log.records
		}
		s.Cell(state.CellID{Stage: 1, Key: strconv.Itoa(n % customers)}).Set(testTables[0], "", &item{Number: int64(n)}, 0)
		s.Cell(state.CellID{Stage: 2, Key: "orders"}).Set(testTables[1], strconv.Itoa(n), &item{Text: text}, 0)
		if (n+1)%perEntry == 0 {
			s.Commit(uint64((n + 1) / perEntry))
		}
	}
	if extra := s.log.records - lastRound - customers; extra > customers/10 {
		t.Errorf("the last round logged %d records besides its orders; want few of the %d customers", extra, customers)
	}
	if err := s.end(); err != nil {
		t.Fatal(err)
	}
}

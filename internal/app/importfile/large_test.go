package importfile_test

import (
	"bytes"
	"fmt"
	"runtime"
	"strings"
	"testing"

	"anabranch.dev/internal/app/importfile"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/state"
)

// The rows of each receipt are far apart in a file of 80 MB, so that the sorts spill.
func TestLargeFileStaysOnDisk(t *testing.T) {
	tier.Require(t, tier.CI) // reads a large file
	t.Chdir(t.TempDir())
	const receipts, lines = 100_000, 3
	text := []byte("receipt,location,time,loyalty,sku,quantity,unit_price\n")
	for row := range receipts * lines {
		n := row % receipts
		text = fmt.Appendf(text, "%d,store-%d,2024-03-%02d,L%d,%s%d,2,1.50\n", n/10, n%10, 1+n%28, n, strings.Repeat("x", 220), row)
	}
	config, files, err := readCase{flags: "history", text: string(text)}.prepare(t)
	if err != nil {
		t.Fatal(err)
	}
	im, err := importfile.Read(t.Context(), config, files)
	if err != nil {
		t.Fatal(err)
	}
	defer im.Close()
	var last state.Time
	var memory runtime.MemStats
	err = im.VisitRows(func(row *importfile.Row) error {
		if row.Time < last || bytes.Count(row.Event, []byte(`"sku"`)) != lines {
			return fmt.Errorf("after %s comes %s", last, row.Event)
		}
		last = row.Time
		if row.Index == receipts/2 {
			runtime.GC()
			runtime.ReadMemStats(&memory)
		}
		return nil
	})
	if sum := im.Preview.Sums[0]; err != nil || sum.Events != receipts || sum.Amount.String() != "900000.00" || len(im.Doubts) > 0 {
		t.Errorf("Read = %+v, %v, %v; want %d whole receipts in order", sum, im.Doubts, err, receipts)
	}
	if memory.HeapAlloc == 0 || memory.HeapAlloc > 32<<20 {
		t.Errorf("%d MiB are in use while the rows are sent; want at most 32", memory.HeapAlloc>>20)
	}
}

package group

import (
	"bytes"
	"errors"
	"io"
	"testing"
	"testing/synctest"
	"time"
)

func TestCopyKeepsItsRate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cut := make(chan struct{})
		c, began := &snapshotCopy{data: bytes.NewReader(make([]byte, 11<<20)), rate: 1 << 20, cut: cut}, time.Now()
		if _, err := io.CopyN(io.Discard, c, 10<<20); err != nil || c.sent.Load() != 10<<20 {
			t.Fatalf("%d bytes are counted, %v; want 10 MiB", c.sent.Load(), err)
		}
		if took := time.Since(began); (took - 10*time.Second).Abs() > 2*copySlice {
			t.Errorf("10 MiB took %v; want 10 s", took)
		}
		close(cut)
		if _, err := io.Copy(io.Discard, c); !errors.Is(err, errStreamsClosed) {
			t.Errorf("copy after the streams were cut = %v; want %v", err, errStreamsClosed)
		}
	})
}

package group

import (
	"io"
	"slices"
	"sync/atomic"
	"time"
)

// snapshotCopy is a snapshot on its way to another replica, at a limited rate.
type snapshotCopy struct {
	replica string
	data    io.Reader
	size    int64
	rate    int64           // bytes a second
	cut     <-chan struct{} // ends the copy
	next    time.Time       // when more may be read
	sent    atomic.Int64
}

// limitCopy slows a snapshot down to [Config.CopyRate].
func (t *transport) limitCopy(replica string, size int64, data io.Reader) io.Reader {
	if t.cfg.CopyRate == nil {
		return data
	}
	rate := t.cfg.CopyRate(replica)
	if rate <= 0 {
		return data
	}
	c := &snapshotCopy{replica: replica, data: data, size: size, rate: rate, cut: t.streams.cut}
	t.copying.Store(c)
	return c
}

// copySlice is how much time's worth of bytes may be read without a pause.
const copySlice = 50 * time.Millisecond

func (c *snapshotCopy) Read(b []byte) (int, error) {
	if pause := time.Until(c.next); pause > copySlice {
		select {
		case <-time.After(pause):
		case <-c.cut:
			return 0, errStreamsClosed
		}
	} else if pause < -copySlice {
		c.next = time.Now() // time spent waiting for the disk or the network earns no burst
	}
	n, err := c.data.Read(b[:min(int64(len(b)), max(1, c.rate/int64(time.Second/copySlice)))])
	c.next = c.next.Add(time.Duration(int64(n) * int64(time.Second) / c.rate))
	c.sent.Add(int64(n))
	return n, err
}

// CopyProgress says how much of a slowed-down snapshot this leader has sent to a replica that does not vote yet.
func (g *Group) CopyProgress() (sent, size int64) {
	members, _ := g.Members()
	if !g.Leading() {
		return 0, 0
	}
	if c := g.consensus.transport.copying.Load(); c != nil && slices.Contains(members, Member{Replica: c.replica}) {
		return c.sent.Load(), c.size
	}
	return 0, 0
}

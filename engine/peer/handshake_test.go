package peer

import (
	"bytes"
	"errors"
	"io"
	"net"
	"os"
	"strings"
	"testing"
	"time"
)

// completeHandshake shows a header that must be welcome.
func completeHandshake(t testing.TB, c net.Conn, h *header) {
	t.Helper()
	if _, err := c.Write(h.appendTo(nil)); err != nil {
		t.Fatal(err)
	}
	if err := readAnswer(c); err != nil {
		t.Fatal(err)
	}
}

// withTimeouts gives a port little patience, for tests of what happens when it ends:
// as much as usual where 0.
func withTimeouts(header, frame, idle time.Duration) func(*Options) {
	return func(o *Options) {
		p := defaultTimeouts
		for _, f := range []struct{ is, want *time.Duration }{{&p.header, &header}, {&p.frame, &frame}, {&p.idle, &idle}} {
			if *f.want > 0 {
				*f.is = *f.want
			}
		}
		o.timeouts = &p
	}
}

const moment = 100 * time.Millisecond

// running is a stream between two nodes that must not suffer.
func running(t *testing.T, at *book, b *Port) net.Conn {
	t.Helper()
	echoes(t, join(t, b, 1, "b.1"))
	c, err := join(t, listen(t, at, "a", nil), 1, "a.1").Dial("b.1", 20*time.Second)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	return c
}

// closes waits until the other side has closed the connection.
func closes(t testing.TB, c net.Conn) {
	t.Helper()
	if _, err := io.Copy(io.Discard, c); errors.Is(err, os.ErrDeadlineExceeded) {
		t.Fatal("the connection is still open")
	}
}

func TestHeadersRefused(t *testing.T) {
	noLeak(t)
	var at book
	b := listen(t, &at, "b", echo, func(o *Options) {
		o.Admits = func(node string) bool { return node == "a" }
		o.Incarnation = func() uint64 { return 2 }
	})
	c := running(t, &at, b)
	header1 := func(h header) string { return string(h.appendTo(nil)) }
	cut := (&header{kind: kindCalls, cluster: "retail", from: "a"}).appendTo(nil)
	cut[len(cut)-1] = 7 // the target's length
	more := (&header{kind: kindCalls, cluster: "retail", from: "a"}).appendTo([]byte(nil))
	more = append(more, 0)
	more[5]++
	for _, tt := range []struct {
		bytes  string
		reason Reason
		want   string
	}{
		{"GET / HTTP/1.1\r\nHost: b\r\n\r\n", ReasonGarbage, "not an Anabranch node"},
		{strings.Repeat("\xff", 1<<16), ReasonGarbage, "not an Anabranch node"},
		{"anb\x01" + strings.Repeat("\x00", 20), ReasonVersion, "version of the protocol is 3, not 1"},
		{"\x16\x03\x01\x02\x00\x01\x00\x01", ReasonTLS, "this port has no TLS"},
		{"anb\x03\xff\xff", ReasonGarbage, "header of 65535 bytes"},
		{"anb\x03\x00\x03abc", ReasonGarbage, "header of 3 bytes"},
		{string(cut), ReasonGarbage, "truncated"},
		{string(more), ReasonGarbage, "1 bytes too many"},
		{header1(header{kind: 9, cluster: "retail", from: "a"}), ReasonGarbage, "kind 9"},
		{header1(header{kind: kindCalls, group: 4, cluster: "retail", from: "a"}), ReasonGarbage, "calls to a group"},
		{header1(header{kind: kindCalls, cluster: "retail", from: "a\n"}), ReasonGarbage, "not printable"},
		{header1(header{kind: kindCalls, cluster: "retail"}), ReasonGarbage, "missing"},
		{header1(header{kind: kindCalls, cluster: "wholesale", from: "a"}), ReasonCluster, "cluster is retail, not wholesale"},
		{header1(header{kind: kindCalls, cluster: "retail", from: "a", incarnation: 1}), ReasonIncarnation, "has data of incarnation 1 of cluster retail, and node b of incarnation 2"},
		{header1(header{kind: kindCalls, cluster: "retail", from: "z"}), ReasonNode, "node z is not a member"},
		{header1(header{kind: kindCalls, cluster: "retail", from: "a", target: "c"}), ReasonTarget, "node is b, not c"},
		{header1(header{kind: kindStream, group: 3, cluster: "retail", from: "a", target: "b.1"}), ReasonTarget, "group 3 is not"},
		{header1(header{kind: kindStream, group: 1, cluster: "retail", from: "a", target: "b.9"}), ReasonTarget, "replica is b.1, not b.9"},
		{header1(header{kind: kindStream, group: 1, cluster: "retail", from: "z", target: "b.1"}), ReasonNode, "node z is not a member"},
	} {
		before := b.refused(tt.reason)
		s := connect(t, b)
		if _, err := io.WriteString(s, tt.bytes); err != nil {
			t.Fatal(err)
		}
		if err := readAnswer(s); err == nil || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%.20q: answer = %v; want %q", tt.bytes, err, tt.want)
		}
		s.Close()
		if got := b.refused(tt.reason); got != before+1 {
			t.Errorf("%.20q: refused for %s = %d; want %d", tt.bytes, tt.reason, got, before+1)
		}
		pingPong(t, c)
	}
}

// Connections that never show a whole header end, and are told apart.
func TestHeaderNotFinished(t *testing.T) {
	noLeak(t)
	var at book
	b := listen(t, &at, "b", echo, withTimeouts(time.Second, 0, 0))
	c := running(t, &at, b)
	whole := (&header{kind: kindCalls, cluster: "retail", from: "a"}).appendTo(nil)

	silent, half, left, trickle := connect(t, b), connect(t, b), connect(t, b), connect(t, b)
	half.Write(whole[:9])
	left.Write(whole[:9])
	left.Close()
	tick := time.NewTicker(50 * time.Millisecond) // the last byte would come too late
	defer tick.Stop()
	for _, one := range whole {
		<-tick.C
		if _, err := trickle.Write([]byte{one}); err != nil {
			break
		}
	}
	closes(t, trickle)
	closes(t, silent)
	closes(t, half)
	eventually(t, "slow ones are counted", func() bool { return b.refused(ReasonSlow) == 4 })

	connect(t, b).Close() // a port scan
	eventually(t, "a silent one is counted", func() bool { return b.refused(ReasonSilent) == 1 })
	pingPong(t, c)
}

// pipeConn keeps what is written.
type pipeConn struct {
	net.Conn
	bytes.Buffer
}

func (c *pipeConn) Write(b []byte) (int, error) { return c.Buffer.Write(b) }
func (c *pipeConn) Read(b []byte) (int, error)  { return c.Buffer.Read(b) }

// rawFrame is a frame with any content.
func rawFrame(content []byte) []byte {
	var w pipeConn
	writeFrame(&w, append(make([]byte, frameHead), content...), nil)
	return w.Bytes()
}

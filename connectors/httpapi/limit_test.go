package httpapi_test

import (
	"bufio"
	"context"
	"io"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"testing"
	"time"

	"anabranch.dev/connectors/httpapi"
)

// hostListener gives each connection the remote host that the test names for it.
type hostListener struct {
	net.Listener
	hosts chan byte
}

type hostConn struct {
	net.Conn
	host byte
}

func (l hostListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return hostConn{c, <-l.hosts}, nil
}

func (c hostConn) RemoteAddr() net.Addr {
	return &net.TCPAddr{IP: net.IPv4(192, 0, 2, c.host), Port: c.Conn.RemoteAddr().(*net.TCPAddr).Port}
}

// get asks on a new connection, which stays open. The status is 0 if there is no answer.
func (l hostListener) get(t *testing.T, host byte, path string) (net.Conn, int) {
	t.Helper()
	c, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	l.hosts <- host
	if _, err := io.WriteString(c, "GET "+path+" HTTP/1.1\r\nHost: localhost\r\n\r\n"); err != nil {
		return c, 0
	}
	resp, err := http.ReadResponse(bufio.NewReader(c), nil)
	if err != nil {
		return c, 0
	}
	return c, resp.StatusCode
}

func serveLimited(t *testing.T, connections, feeds httpapi.Limit) hostListener {
	t.Helper()
	plain, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	l := hostListener{plain, make(chan byte)}
	h := newHandler(t, running(), func(c *httpapi.Config) { c.LiveFeeds = feeds })
	ctx, stop := context.WithCancel(context.Background())
	var server sync.WaitGroup
	server.Go(func() {
		if err := httpapi.Serve(ctx, l, h, connections, slog.New(slog.DiscardHandler)); err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(func() { stop(); server.Wait() })
	return l
}

// One host can't take all places, all hosts no more than there are, and a place that is
// given up is free again.
func TestLimits(t *testing.T) {
	limit := httpapi.Limit{Total: 3, PerHost: 2}
	for _, tt := range []struct {
		name, path         string
		connections, feeds httpapi.Limit
		refused            int
	}{
		{name: "connections", path: "/healthz", connections: limit},
		{name: "live feeds", path: "/v1/live", feeds: limit, refused: 429},
	} {
		t.Run(tt.name, func(t *testing.T) {
			l := serveLimited(t, tt.connections, tt.feeds)
			first, _ := l.get(t, 1, tt.path)
			for _, step := range []struct {
				host byte
				want int
			}{{1, 200}, {1, tt.refused}, {2, 200}, {3, tt.refused}} {
				if _, status := l.get(t, step.host, tt.path); status != step.want {
					t.Fatalf("host %d: status %d; want %d", step.host, status, step.want)
				}
			}
			first.Close()
			for until := time.Now().Add(time.Minute); time.Now().Before(until); {
				c, status := l.get(t, 1, tt.path)
				if c.Close(); status == 200 {
					return
				}
			}
			t.Error("the place of a closed connection stays taken")
		})
	}
}

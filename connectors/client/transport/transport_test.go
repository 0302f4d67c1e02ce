package transport

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
)

// A machine that is switched off refuses no connection, and the next address is tried
// all the same.
func TestNextAddressAfterSilence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const off, on = "127.0.0.1:1", "127.0.0.1:2"
		dial := func(ctx context.Context, network, address string) (net.Conn, error) {
			if address == off {
				<-ctx.Done()
				return nil, &net.OpError{Op: "dial", Net: network, Err: ctx.Err()}
			}
			ours, theirs := net.Pipe()
			go func() {
				defer theirs.Close()
				if _, err := http.ReadRequest(bufio.NewReader(theirs)); err == nil {
					_, _ = io.WriteString(theirs, "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 2\r\n\r\n{}")
				}
			}()
			return ours, nil
		}
		c := newWithDial(Config{Addresses: []string{off, on}}, dial)
		answer, err := c.Send(t.Context(), Get(nil, "cluster"))
		if err != nil || string(answer.Body) != "{}" || answer.Addr != on {
			t.Errorf("get = %q, %v from %q; want the answer of %s", answer.Body, err, answer.Addr, on)
		}
	})
}

func TestLastAddressIsTriedFirst(t *testing.T) {
	c := New(Config{Addresses: []string{"a", "b", "c"}})
	c.preferAddress("b")
	if list := strings.Join(c.orderAddresses(), " "); list != "b c a" {
		t.Errorf("addresses = %s; want b c a", list)
	}
}

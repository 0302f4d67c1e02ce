package transport

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"anabranch.dev/connectors/httpapi"
)

// pipeNodes are two nodes. The second answers at once.
type pipeNodes struct {
	freezesAt time.Time     // the first answers nothing from then on
	takes     time.Duration // the first, for anything but a probe

	mu  sync.Mutex // guards got
	got []string   // the ports that got the request itself
}

func (p *pipeNodes) serveConn(conn net.Conn, port string) {
	defer conn.Close()
	r, err := http.ReadRequest(bufio.NewReader(conn))
	if err != nil {
		return
	}
	if r.URL.Path != "/healthz" {
		p.mu.Lock()
		p.got = append(p.got, port)
		p.mu.Unlock()
		if port == "1" {
			<-time.After(p.takes)
		}
	}
	if port == "2" || time.Now().Before(p.freezesAt) {
		_, _ = io.WriteString(conn, "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 1\r\n\r\n"+port)
	}
	_, _ = io.Copy(io.Discard, conn) // until the client leaves
}

func TestNodeThatHangs(t *testing.T) {
	idempotent := Post(nil, "x")
	idempotent.Idempotent = true
	for _, tt := range []struct {
		name                        string
		request                     Request
		freezesAfter, takes, within time.Duration
		got, answer                 string
	}{
		{"a read goes on", Get(nil, "x"), 0, 0, 3 * time.Second, "1 2", "2"},
		{"a write passes it by", Post(nil, "x"), 0, 0, 2 * time.Second, "2", "2"},
		{"a write is never repeated", Post(nil, "x"), time.Second, time.Second, 3 * time.Second, "1", ""},
		{"an idempotent write is repeated", idempotent, time.Second, time.Second, 3 * time.Second, "1 2", "2"},
		{"a slow node is waited for", Get(nil, "x"), time.Hour, 20 * time.Second, 20 * time.Second, "1", "1"},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			nodes := &pipeNodes{freezesAt: began.Add(tt.freezesAfter), takes: tt.takes}
			dial := func(_ context.Context, _, address string) (net.Conn, error) {
				ours, theirs := net.Pipe()
				go nodes.serveConn(theirs, strings.TrimPrefix(address, "127.0.0.1:"))
				return ours, nil
			}
			c := newWithDial(Config{Addresses: []string{"127.0.0.1:1", "127.0.0.1:2"}}, dial)
			response, err := c.Send(t.Context(), tt.request)
			answer := response.Body
			synctest.Wait()
			c.CloseIdleConnections()
			got := strings.Join(nodes.got, " ")
			if string(answer) != tt.answer || got != tt.got || time.Since(began) > tt.within || IsTemporary(err) != (tt.answer == "") {
				t.Errorf("%s: Send() = %q, %v after %v, sent to %s; want %q within %v, sent to %s", tt.name, answer, err, time.Since(began), got, tt.answer, tt.within, tt.got)
			}
		})
	}
}

func TestNodeThatStartsIsPassedBy(t *testing.T) {
	starting := httptest.NewServer(httpapi.NewStartup())
	defer starting.Close()
	running := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "ok") }))
	defer running.Close()
	for _, r := range []Request{Get(nil, "x"), Post(nil, "x")} {
		c := New(Config{Addresses: []string{starting.URL, running.URL}})
		if answer, err := c.Send(t.Context(), r); string(answer.Body) != "ok" {
			t.Errorf("Send(%s) = %q, %v; want the second node's answer", r.method, answer.Body, err)
		}
	}
}

func TestRequestAfterOneThatEndedEarly(t *testing.T) {
	for _, tt := range []struct {
		name                   string
		request                Request
		deadline, cancelsAfter time.Duration
		next                   string
	}{
		{"a read's deadline", Get(nil, "x"), time.Second, time.Hour, "127.0.0.1:2"},
		{"a write's deadline", Post(nil, "x"), time.Second, time.Hour, "127.0.0.1:2"},
		{"a deadline that had passed", Get(nil, "x"), 0, time.Hour, "127.0.0.1:1"},
		{"a cancellation", Get(nil, "x"), time.Hour, time.Second, "127.0.0.1:1"},
	} {
		synctest.Test(t, func(t *testing.T) {
			nodes := &pipeNodes{freezesAt: time.Now()}
			dial := func(_ context.Context, _, address string) (net.Conn, error) {
				ours, theirs := net.Pipe()
				go nodes.serveConn(theirs, strings.TrimPrefix(address, "127.0.0.1:"))
				return ours, nil
			}
			c := newWithDial(Config{Addresses: []string{"127.0.0.1:1", "127.0.0.1:2"}}, dial)
			ctx, cancel := context.WithTimeout(t.Context(), tt.deadline)
			defer cancel()
			defer time.AfterFunc(tt.cancelsAfter, cancel).Stop()
			_, err := c.Send(ctx, tt.request)
			synctest.Wait()
			c.CloseIdleConnections()
			if next := c.orderAddresses()[0]; err == nil || !strings.HasSuffix(next, tt.next) {
				t.Errorf("%s: Send() = %v, and the next request starts at %s; want an error and %s", tt.name, err, next, tt.next)
			}
		})
	}
}

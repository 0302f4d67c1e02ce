package transport

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"
)

// Feed is an open stream of server-sent events. It is not safe for concurrent use.
type Feed struct {
	Addr string // the node that serves the stream

	lines    *bufio.Reader
	cancel   context.CancelFunc
	watchdog *time.Timer // cancels the request to a node that hangs
}

// FeedEvent is one event of a [Feed].
type FeedEvent struct{ ID, Type, Data string }

// feedSilence is longer than the time between a node's keep-alives.
const feedSilence = 45 * time.Second

// OpenFeed connects to the first node that serves the stream.
func (t *Transport) OpenFeed(ctx context.Context, r Request) (*Feed, error) {
	path, err := r.encodePath()
	if err != nil {
		return nil, err
	}
	var errs []error
	for _, addr := range t.orderAddresses() {
		ctx, cancel := context.WithCancelCause(ctx)
		f := &Feed{Addr: addr, cancel: func() { cancel(nil) }}
		f.watchdog = time.AfterFunc(2*dialTimeout, func() { cancel(context.DeadlineExceeded) })
		if f.lines, err = t.openStream(ctx, addr, path); err == nil {
			f.watchdog.Stop() // the caller may take its time before the first read
			t.preferAddress(addr)
			return f, nil
		}
		f.Close()
		errs = append(errs, err)
	}
	return nil, joinFailures(errs)
}

// openStream returns a body that is closed when ctx ends.
func (t *Transport) openStream(ctx context.Context, addr, path string) (*bufio.Reader, error) {
	req, err := t.newRequest(ctx, http.MethodGet, addr, path, nil)
	if err != nil {
		return nil, err
	}
	resp, err := (&http.Client{Transport: t.http.Transport}).Do(req)
	if err != nil {
		return nil, t.explainTransportError(addr, err)
	}
	if !strings.HasPrefix(resp.Header.Get("Content-Type"), "text/event-stream") {
		_, err := t.readAnswer(addr, resp)
		return nil, cmp.Or(err, fmt.Errorf("%s: the response is not a live feed; check %s", addr, t.setting))
	}
	return bufio.NewReader(resp.Body), nil
}

// ReadEvent waits for the next event. After an error the feed has ended.
func (f *Feed) ReadEvent() (e FeedEvent, err error) {
	defer f.watchdog.Stop() // a slow caller is not a silent node
	for {
		f.watchdog.Reset(feedSilence)
		line, err := f.lines.ReadString('\n')
		if err != nil {
			return e, err
		}
		line = strings.TrimRight(line, "\r\n")
		switch name, value, _ := strings.Cut(line, ": "); {
		case line == "" && e.Type != "":
			return e, nil
		case name == "id":
			e.ID = value
		case name == "event":
			e.Type = value
		case name == "data":
			e.Data = value
		}
	}
}

// Close ends the connection.
func (f *Feed) Close() {
	f.watchdog.Stop()
	f.cancel()
}

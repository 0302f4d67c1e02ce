package runcmd

import (
	"context"
	"log/slog"
	"net"
	"net/http"

	"anabranch.dev/connectors/httpapi"
)

// apiPort serves a listener from the moment it is open, so that health checks are answered while
// the node still reads its files.
type apiPort struct {
	*httpapi.Startup
	stop    context.CancelFunc
	stopped chan struct{}
	err     error // set before stopped is closed
}

// startAPIPort begins to answer on a listener. Closing c ends that, and reports the server's error.
func (c *closers) startAPIPort(l net.Listener, connections httpapi.Limit, log *slog.Logger) *apiPort {
	ctx, stop := context.WithCancel(context.Background())
	p := &apiPort{Startup: httpapi.NewStartup(), stop: stop, stopped: make(chan struct{})}
	go func() {
		defer close(p.stopped)
		p.err = httpapi.Serve(ctx, l, p.Startup, connections, log)
	}()
	c.deferClose(func() error {
		p.stop()
		return p.awaitStop()
	})
	return p
}

// serveAPI passes requests to the API until ctx ends or the server fails.
func (p *apiPort) serveAPI(ctx context.Context, api http.Handler) error {
	p.SetAPI(api)
	defer context.AfterFunc(ctx, p.stop)()
	return p.awaitStop()
}

// awaitStop returns the server's error only once, so that it is not printed twice.
func (p *apiPort) awaitStop() error {
	<-p.stopped
	err := p.err
	p.err = nil
	return err
}

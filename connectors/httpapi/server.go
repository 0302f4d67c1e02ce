package httpapi

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"time"

	"golang.org/x/time/rate"

	"anabranch.dev/connectors/httpapi/route"
)

// Serve answers requests on the listener until ctx ends, then ends the live
// feeds, lets requests in flight finish for a short while and cuts off the
// rest. It closes the listener, and returns nil after an orderly stop. The zero
// Limit allows 16,384 connections, and 2,048 per host.
func Serve(ctx context.Context, l net.Listener, h http.Handler, connections Limit, log *slog.Logger) error {
	limited := &limitedListener{Listener: l, quota: newQuota(connections, defaultConnections), log: log,
		logRate: rate.Sometimes{Interval: 30 * time.Second}}
	requests := context.WithValue(context.WithoutCancel(ctx), shutdownKey{}, ctx.Done())
	requests, lifetime := route.WithLifetime(requests)
	defer lifetime.Close()
	s := &http.Server{
		Handler:           h,
		ReadHeaderTimeout: 5 * time.Second,
		ReadTimeout:       30 * time.Second,
		WriteTimeout:      60 * time.Second, // live feeds set their own
		IdleTimeout:       2 * time.Minute,
		MaxHeaderBytes:    64 << 10,
		ErrorLog:          slog.NewLogLogger(log.Handler(), slog.LevelWarn),
		BaseContext:       func(net.Listener) context.Context { return requests },
		ConnState:         limited.trackState,
		ConnContext: func(ctx context.Context, c net.Conn) context.Context {
			return context.WithValue(ctx, connectionKey{}, c)
		},
	}
	stopped := make(chan error, 1)
	go func() { stopped <- s.Serve(limited) }()
	select {
	case err := <-stopped:
		return fmt.Errorf("http %s: %w", l.Addr(), err)
	case <-ctx.Done():
	}
	end, cancel := context.WithTimeout(requests, shutdownGrace)
	defer cancel()
	if err := s.Shutdown(end); err != nil {
		err = errors.Join(err, s.Close())
		log.Warn("http: requests cut off at shutdown", "cause", err)
	}
	if err := <-stopped; !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("http %s: %w", l.Addr(), err)
	}
	return nil
}

// shutdownGrace is how long requests in flight may take to end when the server stops.
const shutdownGrace = 2 * time.Second

// shutdownKey is the context key of a channel that is closed at shutdown, to end the live feeds.
type shutdownKey struct{}

// connectionKey is the context key of a request's connection.
type connectionKey struct{}

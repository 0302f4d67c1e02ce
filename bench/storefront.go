package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
	"golang.org/x/sync/errgroup"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/retailapi"
	"anabranch.dev/internal/app/assembly"
)

// storefront sends lookups to a node's HTTP API on a loopback port. It pauses for half of the time, so that one run
// compares decisions with and without lookups.
type storefront struct {
	lookups []lookup
	began   time.Time     // of the first turn
	turn    time.Duration // a pause, and then as long of lookups
	// The latencies of the orders, which belong to their meter's goroutine.
	withLookups, withoutLookups *hdrhistogram.Histogram

	server *http.Server
	served chan error
	client *http.Client
	url    string

	mu      sync.Mutex // guards answers
	answers *hdrhistogram.Histogram
}

// lookupTurns is how often the lookups begin and pause.
const lookupTurns = 5

func openStorefront(n *assembly.Node, duration time.Duration) (*storefront, error) {
	api, err := httpapi.New(httpapi.Config{Cluster: n, Plan: n.Plan, Features: retailapi.Features(), Decoder: n.Decoder, Encoder: n.Encoder, Timeout: time.Minute})
	if err != nil {
		return nil, err
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	s := &storefront{turn: duration / lookupTurns, withLookups: newHistogram(), withoutLookups: newHistogram(), answers: newHistogram(),
		server: &http.Server{Handler: api, ReadHeaderTimeout: time.Minute}, served: make(chan error, 1),
		client: &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 64, MaxConnsPerHost: 64}}, url: "http://" + listener.Addr().String()}
	go func() { s.served <- s.server.Serve(listener) }()
	return s, nil
}

func (s *storefront) close() error {
	s.client.CloseIdleConnections()
	err := s.server.Close()
	if served := <-s.served; !errors.Is(served, http.ErrServerClosed) {
		err = errors.Join(err, served)
	}
	return err
}

// findPhase returns the histogram for an order that is due at a time. The first twentieth of a pause still counts as
// with lookups, since the last of them may be under way.
func (s *storefront) findPhase(due time.Time) *hdrhistogram.Histogram {
	if inTurn := due.Sub(s.began) % s.turn; inTurn >= s.turn/40 && inTurn < s.turn/2 {
		return s.withoutLookups
	}
	return s.withLookups
}

// lookUpInTurns sends the lookups, and returns when all are answered.
func (s *storefront) lookUpInTurns(ctx context.Context, rate float64) error {
	asking, ctx := errgroup.WithContext(ctx)
	asking.Go(func() error {
		for i := range lookupTurns {
			timetable := schedule{rate: rate, began: s.began.Add(s.turn*time.Duration(i) + s.turn/2)}
			some := s.lookups[len(s.lookups)*i/lookupTurns : len(s.lookups)*(i+1)/lookupTurns]
			if _, err := timetable.offerEvents(ctx, 0, len(some), func(from, to int) error {
				for n := from; n < to; n++ {
					asking.Go(func() error { return s.sendLookup(ctx, some[n], timetable.dueAt(n)) })
				}
				return nil
			}); err != nil {
				return err
			}
		}
		return nil
	})
	return asking.Wait()
}

func (s *storefront) sendLookup(ctx context.Context, l lookup, due time.Time) error {
	method := http.MethodGet
	if l.body != "" {
		method = http.MethodPost
	}
	request, err := http.NewRequestWithContext(ctx, method, s.url+l.path, strings.NewReader(l.body))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := s.client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		problem, err := io.ReadAll(response.Body)
		return errors.Join(fmt.Errorf("%s %s: %s: %s", method, l.path, response.Status, problem), err)
	}
	if _, err := io.Copy(io.Discard, response.Body); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	recordDuration(s.answers, time.Since(due))
	return nil
}

// fillResult must be called after the run.
func (s *storefront) fillResult(r *ChainResult) {
	r.WithLookups, r.WithoutLookups, r.Lookups = latencyOf(s.withLookups), latencyOf(s.withoutLookups), latencyOf(s.answers)
}

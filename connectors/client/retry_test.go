package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"anabranch.dev/operators/event"
)

const (
	unavailable = `{"code":"unavailable","detail":"no leader"}`
	accepted    = `{"outcome":"applied"}`
	decided     = `{"order":"W-1","decision":{"id":"d-1"}}`
)

func newCount(id string) Event {
	return Event{ID: id, Data: &event.StockCounted{SKU: "teapot", Location: "harbour"}}
}

func dropConnection(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }

func TestRetryGoesToTheNextNodeUnchanged(t *testing.T) {
	failures := map[string]http.HandlerFunc{
		"lost response":   dropConnection,
		"no leader":       respond(http.StatusServiceUnavailable, unavailable),
		"unknown outcome": respond(http.StatusGatewayTimeout, `{"code":"outcome_unknown","detail":"not confirmed"}`),
		"proxy":           respond(http.StatusBadGateway, "<html>"),
	}
	for name, fail := range failures {
		t.Run(name, func(t *testing.T) {
			requests := make(chan string, 100)
			record := func(next http.HandlerFunc) string {
				return startNode(t, func(w http.ResponseWriter, r *http.Request) {
					body, err := io.ReadAll(r.Body)
					if r.Method == http.MethodPost {
						requests <- fmt.Sprint(r.Header.Get("Idempotency-Key"), string(body), err)
					}
					next(w, r)
				})
			}
			expectTwice := func(err error, prefix string) {
				t.Helper()
				if err != nil || len(requests) != 2 {
					t.Fatalf("error = %v after %d requests; want none after 2", err, len(requests))
				}
				if first, second := <-requests, <-requests; first != second || !strings.HasPrefix(first, prefix) {
					t.Errorf("requests = %s, %s; want the same, starting with %s", first, second, prefix)
				}
			}
			c := newClient(t, Config{Addresses: []string{record(fail), record(respond(http.StatusOK, accepted))}})
			_, err := c.Send(t.Context(), newCount("c-1"))
			expectTwice(err, `{"id":"c-1","type":"stock.counted","time":`)

			c = newClient(t, Config{Addresses: []string{record(fail), record(respond(http.StatusOK, decided))}})
			_, err = c.PlaceOrder(t.Context(), "key-1", &event.OrderPlaced{Order: "W-1"})
			expectTwice(err, "key-1{")
		})
	}
}

// handlerTransport serves requests without a network, so that synctest's clock can advance.
type handlerTransport http.HandlerFunc

func (h handlerTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	h(w, r)
	return w.Result(), nil
}

func TestRetriesEnd(t *testing.T) {
	for _, tt := range []struct {
		name                 string
		status               int
		retryFor, deadline   time.Duration
		attempts             int
		isTemporary, expires bool
	}{
		{"after RetryFor", http.StatusServiceUnavailable, 25 * time.Second, time.Hour, 3, true, false},
		{"with the context", http.StatusTooManyRequests, time.Hour, 15 * time.Second, 2, true, true},
		{"if disabled", http.StatusServiceUnavailable, -1, time.Hour, 1, true, false},
		{"after a rejection", http.StatusUnprocessableEntity, time.Hour, time.Hour, 1, false, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			attempts := 0
			node := handlerTransport(func(w http.ResponseWriter, r *http.Request) {
				attempts++
				w.Header().Set("Retry-After", "10")
				respond(tt.status, unavailable)(w, r)
			})
			c := newClient(t, Config{Addresses: []string{"node.invalid"}, RetryFor: tt.retryFor,
				WrapTransport: func(http.RoundTripper) http.RoundTripper { return node }})
			ctx, cancel := context.WithTimeout(t.Context(), tt.deadline)
			defer cancel()
			_, err := c.Send(ctx, newCount("c-1"))
			p, _ := errors.AsType[*Problem](err)
			if attempts != tt.attempts || p == nil || p.Status != tt.status || IsTemporary(err) != tt.isTemporary ||
				errors.Is(err, context.DeadlineExceeded) != tt.expires {
				t.Errorf("%s: %d attempts, then %v; want %+v", tt.name, attempts, err, tt)
			}
		})
	}
}

func TestUntrustedCertificateIsNotRetried(t *testing.T) {
	server := httptest.NewUnstartedServer(respond(http.StatusOK, accepted))
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	defer server.Close()
	_, err := newClient(t, Config{Addresses: []string{server.URL}}).Send(t.Context(), newCount("c-1"))
	expectError(t, err, "certificate")
	if IsTemporary(err) {
		t.Errorf("%v counts as temporary", err)
	}
}

// Both nodes fail now and then, so the callers keep changing the preferred address. Run it with -race.
func TestConcurrentCalls(t *testing.T) {
	var requests atomic.Int64
	flaky := func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		switch n := requests.Add(1); {
		case err != nil || n%7 == 0:
			dropConnection(w, r)
		case n%11 == 0:
			respond(http.StatusServiceUnavailable, unavailable)(w, r)
		default:
			respond(http.StatusOK, fmt.Sprintf(`{"outcome":"applied","detail":%q}`, body))(w, r)
		}
	}
	c := newClient(t, Config{Addresses: []string{startNode(t, flaky), startNode(t, flaky)}, Token: "secret"})
	var callers sync.WaitGroup
	for caller := range 16 {
		callers.Go(func() {
			for i := range 20 {
				id := fmt.Sprintf("c-%d-%d", caller, i)
				result, err := c.Send(t.Context(), newCount(id))
				if err != nil || !strings.Contains(result.Detail, `"`+id+`"`) {
					t.Errorf("Send(%s) = %+v, %v; want the response to that event", id, result, err)
				}
			}
		})
	}
	callers.Wait()
}

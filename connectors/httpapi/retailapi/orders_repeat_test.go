package retailapi_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/retailwire"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/order"
	"anabranch.dev/state"
)

// liveShop is a cluster that runs the real operators, with the API in front of it.
type liveShop struct {
	fake
	t        *testing.T
	rig      *operatortest.Rig
	api      http.Handler
	level    int
	requests int

	rigLock sync.Mutex // one request may ask several questions at once
}

// newLiveShop starts a shop whose clock is some time behind the API's.
func newLiveShop(t *testing.T, level int, behind time.Duration) *liveShop {
	plan := newPlan(t)
	rig, err := operatortest.NewRigAt(uint64(level), 1, plan, state.TimeOf(time.Now().Add(-behind)))
	s := &liveShop{t: t, rig: rig, level: level}
	s.check(err)
	rig.LetIdle()
	plan.Input("order.placed").Topic = "" // so that the rig takes it for a command, which waits for its answer
	s.api = newHandler(t, nil, func(c *httpapi.Config) { c.Cluster = s })
	s.send(`"type":"stock.counted","sku":"A","location":"shop","quantity":2`)
	return s
}

func (s *liveShop) check(err error) {
	if s.t.Helper(); err != nil {
		s.t.Fatal(err)
	}
}

func (s *liveShop) Submit(_ context.Context, e operators.Event, _ bool) (connectors.Reply, error) {
	s.rigLock.Lock()
	defer s.rigLock.Unlock()
	effects, err := s.rig.Tell(e.Type, e.Payload.Value, operatortest.Envelope{Source: e.Source, ID: e.ID})
	s.check(err)
	reply := connectors.Reply{Outcome: core.OutcomeApplied}
	for _, r := range effects.Replies {
		if reply.Decision == "" {
			reply = connectors.Reply{Outcome: r.Outcome, Code: r.Code, Decision: r.Answer}
		}
	}
	return reply, nil
}

func (s *liveShop) Ask(_ context.Context, stage, query, key string, q state.Visitable, _ connectors.Consistency) (state.Visitable, uint64, error) {
	s.rigLock.Lock()
	defer s.rigLock.Unlock()
	answer, err := s.rig.Query(stage, query, key, q)
	if answer == nil && err == nil {
		err = connectors.ErrNotFound
	}
	return answer, 1, err
}

func (s *liveShop) ReadLevel() int { return s.level }

func (s *liveShop) FindDecision(context.Context, string) (stage, key string, err error) {
	return "allocation", "W-1", nil
}

func (s *liveShop) send(fields string) {
	s.t.Helper()
	s.requests++
	if w := call(s.t, s.api, "POST", "/v1/events", fmt.Sprintf(`{"id":"e-%d",%s}`, s.requests, fields)); w.Code >= 300 {
		s.t.Fatalf("%s = %d: %s", fields, w.Code, w.Body)
	}
}

func (s *liveShop) wait(days state.Time) {
	_, err := s.rig.Step(days * state.Day)
	s.check(err)
}

// place orders three units, with further fields, under a new key.
func (s *liveShop) place(fields string, want int) {
	s.t.Helper()
	s.requests++
	body := `{` + fields + `"order":"W-1","channel":"own_online","currency":"EUR","lines":[{"line":1,"sku":"A","quantity":3,"unit_price":"1"}]}`
	w := call(s.t, s.api, "POST", "/v1/orders", body, "Idempotency-Key", fmt.Sprint("k-", s.requests))
	if w.Code != want || want == 409 && !strings.Contains(w.Body.String(), "order_exists") {
		s.t.Errorf("order with %s = %d: %.200s; want %d", fields, w.Code, w.Body, want)
	}
}

const (
	byAnn = `"customer":[{"type":"email","value":"ann@example.org"}],`
	byBob = `"customer":[{"type":"email","value":"bob@example.org"}],`
)

func TestOrderWithOtherTermsIsAConflict(t *testing.T) {
	for _, pair := range [][2]string{
		{``, `"backorder":true,`},
		{byAnn, byBob},
		{``, byAnn},
		{`"payment_token":"tok_1",`, `"payment_token":"tok_2",`},
		{`"reservation":"cart-1",`, `"reservation":"cart-2",`},
		{``, `"reservation":"cart-1",`},
		{``, `"staff":"s1",`},
		{``, `"location":"web",`},
		{``, `"promised_by":"2100-01-01T00:00:00Z",`},
		{`"destination":{"lat":1,"lon":1},`, `"destination":{"lat":1,"lon":1},"pickup":{},`},
	} {
		for first := range pair {
			s := newLiveShop(t, feature.Newest, 0)
			s.place(pair[first], 200)
			s.place(pair[1-first], 409)
			s.place(pair[first], 200)
		}
	}
}

// What an order no longer knows makes no conflict of a retry.
func TestRetryOutlastsWhatIsForgotten(t *testing.T) {
	t.Run("erased buyer", func(t *testing.T) {
		s := newLiveShop(t, feature.Newest, 0)
		s.place(byAnn, 200)
		s.send(`"type":"subject.erased","identifiers":[{"type":"email","value":"ann@example.org"}]`)
		s.place(byAnn, 200)
		s.place(byBob, 200) // or the answer would tell who it was
	})
	t.Run("expired buyer", func(t *testing.T) {
		s := newLiveShop(t, feature.Newest, 70*24*time.Hour)
		s.place(byAnn, 200)
		s.wait(66)
		for _, key := range []string{"", "email:other"} { // its decisions have expired too, so the API has none to show
			answer, err := s.rig.Query("allocation", "buyer", "W-1", &order.BuyerQuestion{Key: key})
			if s.check(err); answer.(*order.BuyerAnswer).Differs {
				t.Errorf("buyer %q differs from one who has expired", key)
			}
		}
	})
	for level, other := range map[int]int{feature.OrderKeepsBuyer - 1: 200, feature.OrderKeepsBuyer: 409} {
		t.Run(fmt.Sprint("placed at level ", level), func(t *testing.T) {
			s := newLiveShop(t, level, 0)
			s.place(byAnn, 200)
			s.place(byBob, 200)
			s.place(byAnn+`"backorder":true,`, 409)
			s.check(s.rig.Raise(feature.BuyerConflicts))
			s.level = feature.BuyerConflicts
			s.place(byAnn, 200)
			s.place(byBob, other)
		})
	}
	t.Run("ended backorder", func(t *testing.T) {
		s := newLiveShop(t, feature.Newest, 4*24*time.Hour)
		s.send(fmt.Sprintf(`"type":"stock.ordered","sku":"A","location":"shop","supplier_order":"P1","quantity":5,"arrives":"%s"`, s.rig.Now()+state.Day))
		waits := fmt.Sprintf(`"backorder":true,"promised_by":"%s",`, s.rig.Now()+2*state.Day)
		s.place(waits, 200)
		s.wait(3)
		if w := call(t, s.api, "GET", "/v1/orders/W-1", ""); !strings.Contains(w.Body.String(), `"backorder":false`) {
			t.Fatalf("the order still waits: %s", w.Body)
		}
		s.place(waits, 200)
	})
	t.Run("reopened", func(t *testing.T) {
		s := newLiveShop(t, feature.Newest, 0)
		s.place(byAnn+`"reservation":"cart-1",`, 200)
		s.send(`"type":"order.cancelled","order":"W-1"`)
		s.place(byBob+`"reopen":true,`, 200)
		s.place(byBob+`"reopen":true,`, 200)
	})
	t.Run("rotated key", func(t *testing.T) {
		s := newLiveShop(t, feature.Newest, 2*time.Hour)
		s.place(byAnn, 200)
		key, err := wire.ParseKey(strings.Repeat("ab", wire.MinKeyBytes) +
			"\nfrom " + time.Now().Add(-time.Hour).UTC().Format(time.RFC3339) + " " + strings.Repeat("cd", wire.MinKeyBytes))
		s.check(err)
		pseudonyms, err := wire.NewPseudonymiser(wire.Privacy{Key: key})
		s.check(err)
		s.api = newHandler(t, nil, func(c *httpapi.Config) {
			c.Cluster, c.Decoder = s, wire.NewDecoder(pseudonyms, retailwire.Formats()...)
		})
		s.place(byAnn, 200)
		s.place(byBob, 409)
	})
}

package acceptance

import (
	"fmt"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"testing"
	"time"

	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
	"anabranch.dev/topology/retail/customers"
)

// A story of ten days that comes all at once, long after, to a cluster on the wall clock
// ends with the same persons as in memory: by then, and after what made one of two was a
// mistake. A leader is killed in the middle.
func TestPersonsReplayed(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.Full)
	for groups := 1; groups <= 2; groups++ {
		t.Run(fmt.Sprintf("%d groups", groups), func(t *testing.T) {
			r := newRetelling(t, groups)
			r.tell(filepath.Join("..", "..", "..", "topology", "retail", "testdata", "stories", "wang_xiaoming_replayed"))
			r.replay()
		})
	}
}

// whois is what a customer is compared by.
type whois struct {
	Customer  string
	Visits    int64
	Purchases int64
	Interests []struct {
		SKU           string
		Viewed, Tried int64
	}
	Value struct{ Stage string } // the index decays with the wall clock
}

// ask keeps what is known in memory of whom an identifier stands for.
func (r *retelling) ask(typ, value string) (*whois, customerRead) {
	r.t.Helper()
	name, _ := r.pseudonyms.Pseudonym(typ, value)
	key := typ + ":" + name
	place, err := r.story.Query(customers.StageIdentifier, "place", key, &operators.NoQuestion{})
	if err != nil {
		r.t.Fatal(err)
	}
	answer, err := r.story.Query(customers.StageCustomer, "customer", place.(*identity.Status).Home, &customer.Question{Identifier: key})
	if err != nil {
		r.t.Fatal(err)
	}
	p := answer.(*customer.View).Profile
	k := &whois{Customer: p.Customer, Visits: p.Visits, Purchases: p.Purchases}
	for _, i := range p.Interests {
		k.Interests = append(k.Interests, struct {
			SKU           string
			Viewed, Tried int64
		}{i.SKU, i.Viewed, i.Tried})
	}
	k.Value.Stage = p.Value.Stage
	read := customerRead{Cases: p.Cases}
	for _, f := range answer.(*customer.View).Timeline {
		read.Timeline = append(read.Timeline, struct{ Kind string }{f.Kind})
	}
	return k, read
}

// moments are times of the story as they stand in JSON.
var moments = regexp.MustCompile(`"2026-0[56]-[0-9T:.]+Z"`)

// replay writes all that was said to Kafka, moved by whole weeks to end within the last
// one, and asks what was asked in memory.
func (r *retelling) replay() {
	t := r.t
	t.Helper()
	const week = 7 * state.Day
	moved := (state.TimeOf(time.Now()) - r.end) / week * week
	broker := startOwnKafka(t).address()
	f := startFleet(t, broker, r.key, fmt.Sprintf(", groups: %d", r.groups), nil)
	w := &teller{t: t, producer: producer(t, broker), to: inputs(t)}
	asked := slices.IndexFunc(r.said, func(s said) bool { return s.known != nil })
	for i, s := range r.said {
		switch {
		case s.known != nil:
			var now whois
			t.Cleanup(func() {
				if t.Failed() {
					t.Logf("%s %s was last %+v", s.topic, s.value, now)
				}
			})
			process.WaitUntil(t, process.Timeout, fmt.Sprintf("%s %s to be %+v", s.topic, s.value, *s.known), func() bool {
				now = whois{}
				return f.nodes[f.leader()].Get("/v1/customers/"+s.topic+"/"+s.value, &now) == nil && reflect.DeepEqual(&now, s.known)
			})
		case s.topic != "":
			w.record(s.topic, 0, moments.ReplaceAllStringFunc(s.value, func(text string) string {
				at, err := time.Parse(`"`+time.RFC3339Nano+`"`, text)
				if err != nil {
					t.Fatal(err)
				}
				return `"` + (state.TimeOf(at) + moved).String() + `"`
			}))
		}
		if i == asked/2 {
			w.flush()
			victim := f.leader()
			f.kill(victim)
			f.start(victim)
		}
		if i+1 < len(r.said) && (r.said[i+1].known != nil || s.topic == retail.TopicReference && r.said[i+1].topic != s.topic) {
			f.settle(w.flush()) // places are known before anything happens there
		}
	}
	if letters := readLetters(t, broker); letters.count != 0 {
		t.Errorf("dead letters %v; want none", letters.codes)
	}
	f.sameDigests()
}

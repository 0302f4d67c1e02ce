package acceptance

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/topology/retail"
)

// regroup takes the running nodes to another number of groups, as docs/operate/regrouping.md says: drain, back up,
// stop, regroup, start. Producers may go on meanwhile. beforeStop, which may be nil, runs once the snapshot is saved.
func (f *fleet) regroup(groups int, beforeStop func()) {
	f.t.Helper()
	saved, lead := filepath.Join(f.t.TempDir(), "last"), f.nodes[f.leader()]
	mustRun(f.t, 0, "cluster", "pause", "--addr", lead.HTTP)
	mustRun(f.t, 0, "snapshot", "save", saved, "--addr", lead.HTTP)
	if beforeStop != nil {
		beforeStop()
	}
	for _, n := range f.nodes {
		if n != nil {
			n.Signal(os.Interrupt)
		}
	}
	for i, n := range f.nodes {
		if n != nil && n.AwaitExit() != 0 {
			f.t.Fatalf("n%d did not stop in order:\n%s", i+1, n.Output())
		}
	}
	f.anew(fmt.Sprint("groups-", groups))
	for i, path := range f.configs {
		setGroups(f.t, path, groups)
		mustRun(f.t, 0, "snapshot", "restore", saved, "--config", path, "--groups", strconv.Itoa(groups), "--require-authenticated")
		wantOutput(f.t, 0, "nothing is off", "verify", f.data(i))
	}
	f.form()
}

// setGroups edits cluster.groups in a configuration file.
func setGroups(t *testing.T, path string, groups int) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err == nil {
		text = regexp.MustCompile(`, groups: \d+`).ReplaceAll(text, nil)
		err = os.WriteFile(path, regexp.MustCompile(`cluster: \{name: \w+`).ReplaceAll(text, fmt.Appendf(nil, "${0}, groups: %d", groups)), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// A cluster goes from one group to four and back to two while orders keep coming. Its customers, its
// erasure and its timers come along, and no record is lost or doubled.
func TestRegroup(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.Full) // regroups three processes twice
	broker := startOwnKafka(t).address()
	keyFile, pseudonymiser := createKeyFile(t)
	f, s := startFleet(t, broker, keyFile, "", nil), newShop(t, broker)
	s.opening(1_000_000)
	f.settle(s.sent())
	out := newRegroupedOutput(t, broker)
	gone, stays := newPerson("gone", "+8613800138000"), newPerson("stays", "+8613900139000")
	for _, e := range slices.Concat(gone.events(), stays.events()) {
		f.nodes[0].Submit(e)
	}
	f.nodes[0].Submit(envelope("subject.erased", "erase") + `"identifiers":[{"type":"phone","value":"+8613800138000"}]}`)
	s.spread = true
	orders := s.flow(50)
	out.until("decisions", nil, func() bool { return len(out.decided) > 20 })
	customer := readCustomerID(t, f.nodes[0], stays)

	for _, groups := range []int{4, 2} {
		before := slices.Collect(maps.Values(out.decided))
		expires := time.Now().Add(time.Second).UTC().Format(time.RFC3339Nano)
		f.nodes[f.leader()].Submit(envelope("reservation.placed", fmt.Sprint("cart-", groups)) + fmt.Sprintf(`"reservation":"cart-%d","owner":"webshop",`+
			`"channel":"own_online","expires":%q,"lines":[{"line":1,"sku":"A","quantity":1}]}`, groups, expires))
		f.regroup(groups, func() { // the pause outlasts its leader
			lead := f.leader()
			f.kill(lead)
			f.start(lead)
			f.leader()
		})
		out.toEnd()
		paused := len(out.decided)
		out.until("decisions of the new groups", nil, func() bool { return len(out.decided) > paused+20 })
		n := f.nodes[f.leader()]
		if got := len(n.Status().Groups); got != groups {
			t.Fatalf("%d groups; want %d", got, groups)
		}
		if got := readCustomerID(t, n, stays); got != customer {
			t.Errorf("customer = %s; want %s as before", got, customer)
		}
		for _, id := range before[:20] {
			if err := n.Get("/v1/decisions/"+id, new(any)); err != nil {
				t.Errorf("decision %s of the old groups: %v", id, err)
			}
		}
	}
	orders.end()
	s.flush()
	f.settle(s.sent())
	for _, cart := range []string{"cart-4", "cart-2"} {
		process.WaitUntil(t, process.Timeout, cart+" expired", func() bool {
			var r struct{ State string }
			return f.nodes[0].Get("/v1/reservations/"+cart, &r) == nil && r.State == "expired"
		})
	}
	out.toEnd()
	for id := range orders.placed {
		if out.decided[id] == "" {
			t.Errorf("order %s has no decision", id)
		}
	}
	_, pseudonyms := gone.names(t, pseudonymiser)
	f.finishErasures()
	f.holdsOnlyTombstones(pseudonyms)
	t.Logf("%d orders, %d records", len(orders.placed), len(out.ids))
}

func newPerson(name, phone string) *person {
	return &person{name: name, at: time.Now().Add(-time.Hour).UTC(), identifiers: map[string]string{"phone": phone, "email": name + "@example.org",
		"cookie": "ck-" + name, "device": "dv-" + name, "session": "sn-" + name, "payment_token": "pt-" + name}}
}

// readCustomerID asks by an identifier that is only linked to the person's others.
func readCustomerID(t *testing.T, n *process.Node, p *person) string {
	t.Helper()
	var answer struct{ Customer string }
	if err := n.Get("/v1/customers/cookie/"+p.identifiers["cookie"], &answer); err != nil || answer.Customer == "" {
		t.Fatalf("customer %s = %q, %v", p.name, answer.Customer, err)
	}
	return answer.Customer
}

// regroupedOutput reads the allocations and the stock levels. It wants each id once, each key's numbers
// without a gap or a repeat, and one first decision per order.
type regroupedOutput struct {
	*tail
	ids     map[string]bool
	decided map[string]string // the decision's id, by order
}

func newRegroupedOutput(t *testing.T, broker string) *regroupedOutput {
	o, last := &regroupedOutput{ids: map[string]bool{}, decided: map[string]string{}}, map[[2]string]uint64{}
	o.tail = newTail(t, broker, func(topic string, r *connectors.RawRecord) {
		var e decided
		if err := json.Unmarshal(r.Value, &e); err != nil {
			t.Fatal(err)
		}
		key := [2]string{topic, string(r.Key)}
		if o.ids[e.ID] || e.Number != last[key]+1 {
			t.Errorf("%s after number %d, seen before: %v", r.Value, last[key], o.ids[e.ID])
		}
		if o.ids[e.ID], last[key] = true, e.Number; e.Type == "allocation.decided" && e.Attempt == 1 {
			if o.decided[e.Order] != "" {
				t.Errorf("order %s is decided twice", e.Order)
			}
			o.decided[e.Order] = e.ID
		}
	}, retail.DefaultTopics()[retail.TopicAllocations], retail.DefaultTopics()[retail.TopicStockLevels])
	return o
}

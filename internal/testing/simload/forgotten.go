package simload

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
	"anabranch.dev/topology/retail/customers"
)

// PathForgotten counts the runs of [RunForgotten] whose restore fell where it should. The archive may lack that time.
const PathForgotten = "restored to between the purchases and the link"

// forgotten is a workload in which a person buys under two identifiers. They are then linked, and the erasure of one
// reaches both. The cluster is restored to before the link.
type forgotten struct {
	Load
	cluster  sim.Live
	person   []event.Identifier
	boughtAt state.Time // when both purchases were seen in the state
	linkedAt state.Time
}

// linkAfter leaves room for a restore between the purchases and the link, although clocks differ.
const linkAfter = 4 * state.Second

// RunForgotten checks that a restore to before both a link and an erasure knows neither identifier: at once, and
// after the cluster has read its input again.
func RunForgotten(cfg sim.Config) (*sim.Report, error) {
	l, err := New(0)
	if err != nil {
		return nil, err
	}
	p := &forgotten{Load: *l, person: listIdentifiers(0)[:2]}
	cfg.Restores = 1
	return sim.Run(cfg, p, p.findPerson, checkAssertions)
}

// Watch implements sim.Watcher.
func (p *forgotten) Watch(cluster sim.Live) { p.cluster = cluster }

// Topics implements sim.Workload.
func (p *forgotten) Topics() []sim.Topic {
	return append(p.Load.Topics(), sim.Topic{Alias: retail.TopicIdentities, Partitions: identityPartitions})
}

// Produce implements sim.Workload. Each step waits for the effect of the one before.
func (p *forgotten) Produce(r *rand.Rand, now state.Time, emit func(sim.Input)) bool {
	switch one, other := p.readStatus(0), p.readStatus(1); {
	case !p.opened:
		p.opened = true
		p.openShop(r, now, emit)
		for i := range p.person {
			p.sendEvent(emit, retail.TopicSales, "sale.completed", now, &event.SaleCompleted{Receipt: fmt.Sprint("r-", i), Channel: "own_store", Location: locationName(0),
				Currency: "EUR", Customer: p.person[i : i+1], Lines: []event.Line{{Line: 1, SKU: skuName(0), Quantity: 1, UnitPrice: state.One}}}, 0)
		}
	case one.Home == "" || other.Home == "":
	case p.boughtAt == 0:
		p.boughtAt = now
	case p.linkedAt == 0 && now > p.boughtAt+linkAfter:
		p.linkedAt = now
		// The link is dated back, because a leader that doubts its clock dates the erasure back too.
		p.sendEvent(emit, retail.TopicIdentities, "identity.linked", now-state.Hour, &event.IdentityLinked{Identifiers: p.person, Rule: "login", Authenticated: true}, 0)
	case slices.ContainsFunc(p.cluster.Records(), func(rec *operators.Record) bool { return rec.Type == "customer.merged" }):
		p.n++
		named := p.person[r.IntN(len(p.person))]
		erasure := p.newEvent("subject.erased", now, &event.SubjectErased{Identifiers: []event.Identifier{named}})
		emit(sim.Input{Key: event.IdentifierKey(named), Command: &erasure})
		return false
	}
	return true
}

func (p *forgotten) readStatus(identifier int) identity.Status {
	if status, ok := p.cluster.Query(customers.StageIdentifier, "place", event.IdentifierKey(p.person[identifier])).(*identity.Status); ok {
		return *status
	}
	return identity.Status{}
}

// ChooseRestore implements sim.RestoreChooser.
func (p *forgotten) ChooseRestore() (to state.Time, ready bool) {
	return p.linkedAt - state.Second, p.readStatus(0).Erased != 0 && p.readStatus(1).Erased != 0
}

// CheckRestored implements sim.RestoreChooser.
func (p *forgotten) CheckRestored(f *sim.Final) []error {
	read := map[string]int64{}
	for _, g := range f.Groups {
		for _, s := range g.Core.Partitions() {
			read[s.Partition.Topic] += s.Events
		}
	}
	if read[retail.TopicSales] == int64(len(p.person)) && read[retail.TopicIdentities] == 0 {
		f.Counts[PathForgotten]++
	}
	return p.findPerson(f)
}

// findPerson reports the operators' rows that hold an identifier, tombstones apart. It also searches the
// shards that a group does not own.
func (p *forgotten) findPerson(f *sim.Final) (errs []error) {
	checkRow := func(cell state.CellID, t *state.Table, row string, v state.Visitable) bool {
		if f.Plan.Table(t.ID) == nil || t.Erase == operators.EraseRemains {
			return true
		}
		value, err := json.Marshal(v)
		text := fmt.Sprintf("%q %q %s", cell.Key, row, value)
		if slices.ContainsFunc(p.person, func(id event.Identifier) bool { return strings.Contains(text, id.Value) }) {
			err = fmt.Errorf("an erased person is still in %s: %s", t, text)
		}
		errs = append(errs, err)
		return true
	}
	for _, g := range f.Groups {
		for shard := range state.Shard(f.Config.Shards + len(f.Groups)) {
			err := g.View.Rows(shard, checkRow)
			errs = append(errs, err)
		}
	}
	return slices.DeleteFunc(errs, func(err error) bool { return err == nil })
}

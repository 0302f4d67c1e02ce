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
	"anabranch.dev/operators/service"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

const (
	crowdShards = 8
	// The first persons are erased during a run. They are linked only among themselves, so that
	// erasure takes nothing away from the others.
	erasedPersons = 2
)

// crowd is the common part of the workloads for features that a policy switches on. Its persons do what the
// workload says, while their identifiers are linked, split and erased.
type crowd struct {
	Load
	erased int // persons so far

	lastProbes state.Time
	attempts   int              // to publish the policy
	probes     map[string]probe // by event id
	sharding   state.Sharding
	proven     map[probe]bool // has every probe that was sent
}

// probe is an event whose answer shows that the group of a shard knows a policy or some reference data.
// Until all groups do, an event may stay a fact without an answer.
type probe struct {
	shard   state.Shard
	subject string
}

// CrowdPaths lists what must have happened to people, shards and leaders in the seeds of such a workload.
// An erasure has no record, so each workload must count its own effect of one.
func CrowdPaths() []string {
	return []string{"customer.merged", "customer.split", "move done", "leader crashed", "leader changed"}
}

// checkedWorkload is a workload that checks its own outcome.
type checkedWorkload interface {
	sim.Workload
	Check(*sim.Final) []error
}

// runWorkload runs a seed of the workload that embeds c. No input is lost in it, and none may become a dead letter,
// but for a transfer, which races with its contact.
func (c *crowd) runWorkload(cfg sim.Config, actions int, w checkedWorkload) (*sim.Report, error) {
	l, err := New(actions)
	if err != nil {
		return nil, err
	}
	*c = crowd{Load: *l, probes: map[string]probe{}, proven: map[probe]bool{}}
	cfg.Shards, cfg.Calm, cfg.Without = crowdShards, true, append(cfg.Without, sim.Upgrades) // no release has these features
	c.sharding = cfg.ShardingOf(c.plan)
	return sim.Run(cfg, w, countRecordTypes, w.Check)
}

func countRecordTypes(f *sim.Final) (errs []error) {
	for _, rec := range f.Records {
		f.Counts[rec.Type]++
		if e, is := rec.Payload.Value.(*operators.DeadLetter); is && e.Code != service.CodeTransferRefused {
			errs = append(errs, fmt.Errorf("dead letter %s at %s for %s", e.Code, e.Stage, e.Type))
		}
	}
	return errs
}

// Topics implements sim.Workload.
func (c *crowd) Topics() []sim.Topic {
	return append(c.Load.Topics(), sim.Topic{Alias: retail.TopicIdentities, Partitions: identityPartitions})
}

func (c *crowd) lastSent() *operators.Event { return &c.sent[len(c.sent)-1].Events[0] }

// awaitPolicy reports whether all probes are answered. Until then it publishes a policy again and again, and
// calls ask, which must call sendProbes. The pauses grow, or a long outage would end with dozens of versions to apply.
func (c *crowd) awaitPolicy(now state.Time, emit func(sim.Input), p *event.PolicyPublished, ask func()) bool {
	known := len(c.proven) > 0
	for _, answered := range c.proven {
		known = known && answered
	}
	if !known && now >= c.lastProbes+state.Time(max(2, c.attempts/2))*state.Second {
		c.lastProbes, c.attempts = now, c.attempts+1
		c.n++
		emit(sim.Input{Key: p.Name, Command: new(c.newEvent("policy.published", now, p))})
		ask()
	}
	return known
}

// sendProbes calls send with an identifier of each shard that has not answered yet. It must send one event.
func (c *crowd) sendProbes(subject string, send func(who event.Identifier)) {
	for shard := state.Shard(c.sharding.Reserved); shard < crowdShards; shard++ {
		if p := (probe{shard, subject}); !c.proven[p] {
			who := event.Identifier{Type: "card", Value: "probe"}
			for c.sharding.ShardOf(event.IdentifierKey(who), false) != shard {
				who.Value += "+"
			}
			send(who)
			c.probes[c.lastSent().ID], c.proven[p] = p, false
		}
	}
}

// noteAnswer records that the event with an id, which may be a probe, was answered.
func (c *crowd) noteAnswer(id string) {
	if p, is := c.probes[id]; is {
		c.proven[p] = true
	}
}

// sendActions sends the next few events, and reports whether any are left. For most of them it calls act, which
// must send an event to a topic. The others are links, splits and erasures.
func (c *crowd) sendActions(r *rand.Rand, now state.Time, emit func(sim.Input), act func(who event.Identifier)) bool {
	for range min(1+r.IntN(8), c.left) {
		c.left--
		c.sendPersonEvent(r, now, emit, act)
		if again := c.sent[len(c.sent)-1]; r.IntN(5) == 0 {
			again.After = randomDelay(r)
			emit(again)
		}
	}
	for ; c.erased < erasedPersons && (c.left == 0 || r.IntN(15) == 0); c.erased++ {
		// After a split, the first request leaves the phone number and its devices as another customer's. So these get
		// their own. It must name the devices, because an erasure does not follow a link that is dated after it.
		all, delay := listIdentifiers(c.erased), randomDelay(r)
		for _, named := range [][]event.Identifier{all, all[1:]} {
			c.sendEvent(emit, retail.TopicIdentities, "subject.erased", now, &event.SubjectErased{Identifiers: named}, delay)
		}
	}
	return c.left > 0
}

func (c *crowd) sendPersonEvent(r *rand.Rand, now state.Time, emit func(sim.Input), act func(who event.Identifier)) {
	who := r.IntN(persons)
	one, other, n := randomIdentifier(r, who), randomIdentifier(r, who), r.IntN(10)
	if n == 0 && who >= erasedPersons { // somebody else's
		other = randomIdentifier(r, erasedPersons+r.IntN(persons-erasedPersons))
	}
	switch both := []event.Identifier{one, other}; {
	case n > 3 || one == other:
		act(one)
	case n == 3:
		c.sendEvent(emit, retail.TopicIdentities, "identity.split", now, &event.IdentitySplit{Identifiers: both}, randomDelay(r))
	default: // an authenticated link would bring an erased person back
		c.sendEvent(emit, retail.TopicIdentities, "identity.linked", now, &event.IdentityLinked{Identifiers: both, Rule: "login", Authenticated: who >= erasedPersons}, randomDelay(r))
	}
}

// listIdentifiers returns all that [randomIdentifier] can give for a person.
func listIdentifiers(person int) (all []event.Identifier) {
	for _, typ := range []string{"loyalty", "phone", "device", "cookie"} {
		all = append(all, event.Identifier{Type: typ, Value: fmt.Sprintf("%s-of-%d", typ, person)})
	}
	return all
}

// personOf returns the number of the person who has an identifier, or -1 for a probe's.
func personOf(who event.Identifier) int {
	if _, person, found := strings.Cut(who.Value, "-of-"); found {
		return int(person[0] - '0')
	}
	return -1
}

func isErased(who event.Identifier) bool { return personOf(who) >= 0 && personOf(who) < erasedPersons }

// findErasedPersons reports each row of some stages that holds an identifier or a customer id of an erased person,
// in its key, its row key or its value. It skips the rows that isTombstone, if given, accepts.
func findErasedPersons(f *sim.Final, isTombstone func(state.Visitable) bool, stages ...string) []error {
	var names []string
	for person := range erasedPersons {
		for _, who := range listIdentifiers(person) {
			names = append(names, who.Value, identity.CustomerID(event.IdentifierKey(who), 0))
		}
	}
	return checkStageRows(f, stages, func(key string, t *state.Table, row string, v state.Visitable) error {
		if isTombstone != nil && isTombstone(v) {
			return nil
		}
		value, err := json.Marshal(v)
		text := fmt.Sprintf("%q %q %s", key, row, value)
		if slices.ContainsFunc(names, func(name string) bool { return strings.Contains(text, name) }) {
			return fmt.Errorf("an erased person is still in %s: %s", t, text)
		}
		return err
	})
}

// checkStageRows calls check for every row of some stages, and returns its errors.
func checkStageRows(f *sim.Final, stages []string, check func(key string, t *state.Table, row string, v state.Visitable) error) (errs []error) {
	for shard := range state.Shard(f.Config.Shards) {
		err := f.Groups[f.GroupOf(shard)].View.Rows(shard, func(cell state.CellID, t *state.Table, row string, v state.Visitable) bool {
			if slices.Contains(stages, t.Stage) {
				errs = append(errs, check(cell.Key, t, row, v))
			}
			return true
		})
		errs = append(errs, err)
	}
	return slices.DeleteFunc(errs, func(err error) bool { return err == nil })
}

// queryKey asks a stage of the cluster at rest about a key. It is an error if there is no answer.
func queryKey[A state.Visitable](f *sim.Final, stage, query, key string, question state.Visitable) (A, error) {
	found, err := f.Groups[f.GroupOf(f.ShardOf(stage, key))].Core.Query(stage, query, key, question)
	answer, ok := found.(A)
	if err == nil && !ok {
		err = fmt.Errorf("query %s of %s has no answer to %+v", query, key, question)
	}
	return answer, err
}

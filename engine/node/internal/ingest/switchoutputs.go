package ingest

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/state"
)

// OutputMover has the groups' leaders move their delivery to a mirror, and sums up what they found. It has no state.
type OutputMover struct {
	cfg      *config.Config
	replicas *replica.Set
	router   *rpc.Router
}

// NewOutputMover returns the output mover of a node.
func NewOutputMover(cfg *config.Config, replicas *replica.Set, router *rpc.Router) *OutputMover {
	return &OutputMover{cfg: cfg, replicas: replicas, router: router}
}

// outputPlan is the groups that wait for a switch, and the mirror's output topics before anything is resent.
type outputPlan struct {
	groups    []int
	resend    []string // aliases
	topics    map[string]*mirrorTopic
	lastTimes map[connectors.PartitionID]state.Time
}

// The steps of an [outputRequest].
const (
	stepAsk     = "ask" // whether the group waits for a switch
	stepCompare = "compare"
	stepSwitch  = "switch"
)

func (om *OutputMover) planSwitch(ctx context.Context, m *mirrorReader, resend []string) (plan *outputPlan, err error) {
	plan = &outputPlan{}
	aliases := map[string]string{}
	for _, t := range om.cfg.Plan.Topics {
		if !t.Input {
			aliases[om.cfg.Topics[t.Alias]] = t.Alias
		}
	}
	for _, name := range resend {
		if aliases[name] == "" {
			return nil, fmt.Errorf("%s is not an output topic of this cluster", name)
		}
		plan.resend = append(plan.resend, aliases[name])
	}
	for id := range om.cfg.Groups {
		a, err := om.callGroup(ctx, id, stepAsk, nil)
		if err != nil {
			return nil, err
		}
		if a.IsNeeded {
			plan.groups = append(plan.groups, id)
		}
	}
	if len(plan.groups) == 0 {
		return plan, nil
	}
	if plan.topics, err = m.describeTopics(ctx, slices.Sorted(maps.Keys(aliases))); err != nil {
		return nil, err
	}
	plan.lastTimes, err = m.readLastTimes(ctx, plan.topics)
	return plan, err
}

// switchGroups takes one group at a time. The records of a shard that has moved are in two groups, so the group that
// the shard has left goes first.
func (om *OutputMover) switchGroups(ctx context.Context, plan *outputPlan, dryRun, hasMoves bool) ([]connectors.ComparedOutput, error) {
	callAll := func(groups []int, step string) (answers []*outputAnswer, err error) {
		for _, id := range groups {
			a, err := om.callGroup(ctx, id, step, plan.resend)
			if err != nil {
				return nil, err
			}
			answers = append(answers, a)
		}
		return answers, nil
	}
	order := plan.groups
	if dryRun || hasMoves {
		answers, err := callAll(plan.groups, stepCompare)
		if err != nil || dryRun {
			return om.sumAnswers(plan, answers), err
		}
		order = nil
		for i, a := range answers {
			if a.HasMovedShard {
				order = slices.Insert(order, 0, plan.groups[i])
			} else {
				order = append(order, plan.groups[i])
			}
		}
	}
	answers, err := callAll(order, stepSwitch)
	return om.sumAnswers(plan, answers), err
}

func (om *OutputMover) sumAnswers(plan *outputPlan, answers []*outputAnswer) (list []connectors.ComparedOutput) {
	hasNoCopies := slices.ContainsFunc(answers, func(a *outputAnswer) bool { return a.HasNoCopies })
	for _, t := range om.cfg.Plan.Topics {
		sum := connectors.ComparedOutput{Topic: om.cfg.Topics[t.Alias]}
		mirrored := plan.topics[sum.Topic]
		for _, a := range answers {
			for _, part := range a.Topics {
				if part.Topic == t.Alias {
					sum.Checked, sum.Resent, sum.Missing = sum.Checked+part.Checked, sum.Resent+part.Resent, sum.Missing+part.Missing
					sum.From, sum.Until = earlierTime(sum.From, part.From), max(sum.Until, part.Until)
					sum.IsUnchecked = sum.IsUnchecked || part.IsUnchecked
				}
			}
		}
		sum.IsUnchecked = sum.IsUnchecked || hasNoCopies && mirrored != nil
		for n := int32(0); sum.IsUnchecked && mirrored != nil && n < mirrored.Partitions; n++ {
			sum.MirroredUntil = earlierTime(sum.MirroredUntil, plan.lastTimes[mirrored.partitionID(n)])
		}
		if sum.Checked > 0 || sum.IsUnchecked {
			list = append(list, sum)
		}
	}
	return list
}

// earlierTime returns the earlier of two times, where 0 means none.
func earlierTime(a, b state.Time) state.Time { return min(cmp.Or(a, b), cmp.Or(b, a)) }

func (om *OutputMover) callGroup(ctx context.Context, id int, step string, resend []string) (*outputAnswer, error) {
	q := &outputRequest{Group: uint64(id), Step: step, Resend: resend}
	a, err := rpc.RouteToGroup(ctx, om.router, id, callSwitchOutput, rpc.Idempotent, q, om.serveOutput)
	if err != nil {
		return nil, fmt.Errorf("output of group %d: %w", id, err)
	}
	return a, nil
}

func (om *OutputMover) serveOutput(ctx context.Context, q *outputRequest) (*outputAnswer, error) {
	a := &outputAnswer{}
	return a, om.replicas.WithLeader(int(q.Group), func(g *group.Group) (err error) {
		if a.IsNeeded, err = g.AwaitsSwitch(ctx); err != nil || !a.IsNeeded || q.Step == stepAsk {
			return err
		}
		found, err := g.SwitchOutput(ctx, q.Resend, q.Step != stepSwitch)
		a.HasNoCopies, a.HasMovedShard = found.HasNoCopies, found.HasMovedShard
		for _, t := range found.Topics {
			a.Topics = append(a.Topics, comparedTopic{t.Topic, t.Checked, t.Resent, t.Missing, t.From, t.Until, t.IsUnchecked})
		}
		return err
	})
}

type outputRequest struct {
	Group  uint64   `v:"group"`
	Step   string   `v:"step"`
	Resend []string `v:"resend"`
}

// outputAnswer is a [group.OutputComparison] on the wire.
type outputAnswer struct {
	IsNeeded      bool            `v:"needed"`
	HasNoCopies   bool            `v:"no_copies"`
	HasMovedShard bool            `v:"moved_shard"`
	Topics        []comparedTopic `v:"topics"`
}

type comparedTopic struct {
	Topic       string     `v:"topic"`
	Checked     int64      `v:"checked"`
	Resent      int64      `v:"resent"`
	Missing     int64      `v:"missing"`
	From        state.Time `v:"from"`
	Until       state.Time `v:"until"`
	IsUnchecked bool       `v:"unchecked"`
}

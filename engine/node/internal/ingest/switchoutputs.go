package ingest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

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
		a, err := om.callGroup(ctx, &outputRequest{Group: uint64(id), Step: stepAsk})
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

// switchGroups returns what the mirror lacked before anything was resent.
func (om *OutputMover) switchGroups(
	ctx context.Context, plan *outputPlan, dryRun, hasMoves bool,
) ([]*outputAnswer, error) {
	if !dryRun && !hasMoves {
		return om.callGroups(ctx, plan, stepSwitch)
	}
	first, err := om.callGroups(ctx, plan, stepCompare)
	if err != nil || dryRun {
		return first, err
	}
	if err := om.resendMovedShards(ctx, plan, first); err != nil {
		return nil, err
	}
	_, err = om.callGroups(ctx, plan, stepSwitch)
	return first, err
}

// maxMoveRounds is far more than the moves of one shard within a mirror's lag.
const maxMoveRounds = 100

// resendMovedShards keeps a key's records in order although several groups have some. It sends all missing records of
// the moved shards, because any group that has switched may deliver new ones.
func (om *OutputMover) resendMovedShards(ctx context.Context, plan *outputPlan, answers []*outputAnswer) (err error) {
	for range maxMoveRounds {
		turns, isLast := chooseTurns(answers)
		for _, i := range slices.Sorted(maps.Keys(turns)) {
			q := &outputRequest{Group: uint64(plan.groups[i]), Step: stepSwitch, Resend: plan.resend, Only: turns[i]}
			if _, err := om.callGroup(ctx, q); err != nil {
				return err
			}
		}
		if isLast {
			return nil
		}
		if answers, err = om.callGroups(ctx, plan, stepCompare); err != nil {
			return err
		}
	}
	return errors.New("the resent records of a moved shard do not appear in the output topics")
}

// chooseTurns lets, for each shard, the answer with the earliest missing record send up to the next answer's first
// record. The result is by index of answer. isLast says that no record remains after these turns.
func chooseTurns(answers []*outputAnswer) (turns map[int][]shardNumber, isLast bool) {
	type claim struct {
		answer int
		first  uint64
	}
	claims := map[uint64][]claim{}
	for i, a := range answers {
		for _, moved := range a.Moved {
			claims[moved.Shard] = append(claims[moved.Shard], claim{i, moved.Number})
		}
	}
	turns, isLast = map[int][]shardNumber{}, true
	for shard, list := range claims {
		slices.SortStableFunc(list, func(a, b claim) int { return cmp.Compare(a.first, b.first) })
		through := uint64(math.MaxUint64)
		if len(list) > 1 {
			through, isLast = list[1].first, false
		}
		turns[list[0].answer] = append(turns[list[0].answer], shardNumber{shard, through})
	}
	return turns, isLast
}

func (om *OutputMover) callGroups(ctx context.Context, plan *outputPlan, step string) (answers []*outputAnswer, err error) {
	for _, id := range plan.groups {
		a, err := om.callGroup(ctx, &outputRequest{Group: uint64(id), Step: step, Resend: plan.resend})
		if err != nil {
			return nil, err
		}
		answers = append(answers, a)
	}
	return answers, nil
}

func (om *OutputMover) sumAnswers(plan *outputPlan, answers []*outputAnswer) (list []connectors.ComparedOutput) {
	hasNoCopies := slices.ContainsFunc(answers, func(a *outputAnswer) bool { return a.HasNoCopies })
	for _, t := range om.cfg.Plan.Topics {
		sum := connectors.ComparedOutput{Topic: om.cfg.Topics[t.Alias]}
		mirrored := plan.topics[sum.Topic]
		for _, a := range answers {
			for _, part := range a.Topics {
				if part.Topic == t.Alias {
					sum.Checked += part.Checked
					sum.Resent += part.Resent
					sum.Missing += part.Missing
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

// describeOlderGaps warns about the topics with a partition whose mirrored records end before the copies begin. Such a
// partition may have been quiet, or its mirror may have stalled. An unchecked topic has its own warning with a time,
// which does not hold for its empty partitions.
func (plan *outputPlan) describeOlderGaps(answers []*outputAnswer, compared []connectors.ComparedOutput) []string {
	var since state.Time
	for _, a := range answers {
		since = max(since, a.Since-a.Since%state.Millisecond) // Kafka's timestamps are whole milliseconds
	}
	var warnings, quiet []string
	for _, name := range slices.Sorted(maps.Keys(plan.topics)) {
		end := state.Time(math.MaxInt64)
		for n := range plan.topics[name].Partitions {
			end = min(end, plan.lastTimes[plan.topics[name].partitionID(n)])
		}
		i := slices.IndexFunc(compared, func(c connectors.ComparedOutput) bool { return c.Topic == name && c.IsUnchecked })
		switch {
		case i < 0 && end < since:
			quiet = append(quiet, name)
		case i >= 0 && end < compared[i].MirroredUntil:
			warnings = append(warnings, name+" has empty partitions in the mirror, which may lack records of any age")
		}
	}
	if len(quiet) > 0 {
		warnings = append(warnings, fmt.Sprintf("records that were delivered before %s could not be compared; "+
			"if the mirror lagged that far, these topics may lack some: %s", since, strings.Join(quiet, ", ")))
	}
	return warnings
}

// earlierTime returns the earlier of two times, where 0 means none.
func earlierTime(a, b state.Time) state.Time { return min(cmp.Or(a, b), cmp.Or(b, a)) }

func (om *OutputMover) callGroup(ctx context.Context, q *outputRequest) (*outputAnswer, error) {
	a, err := rpc.RouteToGroup(ctx, om.router, int(q.Group), callSwitchOutput, rpc.Idempotent, q, om.serveOutput)
	if err != nil {
		return nil, fmt.Errorf("output of group %d: %w", q.Group, err)
	}
	return a, nil
}

func (om *OutputMover) serveOutput(ctx context.Context, q *outputRequest) (*outputAnswer, error) {
	a := &outputAnswer{}
	return a, om.replicas.WithLeader(int(q.Group), func(g *group.Group) (err error) {
		if a.IsNeeded, err = g.AwaitsSwitch(ctx); err != nil || !a.IsNeeded || q.Step == stepAsk {
			return err
		}
		wanted := group.OutputSwitch{Resend: q.Resend, DryRun: q.Step != stepSwitch}
		for _, s := range q.Only {
			wanted.Only = append(wanted.Only, group.ShardNumber(s))
		}
		found, err := g.SwitchOutput(ctx, wanted)
		a.HasNoCopies, a.Since = found.HasNoCopies, found.Since
		for _, s := range found.Moved {
			a.Moved = append(a.Moved, shardNumber(s))
		}
		for _, t := range found.Topics {
			a.Topics = append(a.Topics, comparedTopic{t.Topic, t.Checked, t.Resent, t.Missing, t.From, t.Until, t.IsUnchecked})
		}
		return err
	})
}

type outputRequest struct {
	Group  uint64        `v:"group"`
	Step   string        `v:"step"`
	Resend []string      `v:"resend"`
	Only   []shardNumber `v:"only"`
}

// shardNumber is a [group.ShardNumber] on the wire.
type shardNumber struct {
	Shard  uint64 `v:"shard"`
	Number uint64 `v:"number"`
}

// outputAnswer is a [group.OutputComparison] on the wire.
type outputAnswer struct {
	IsNeeded    bool            `v:"needed"`
	HasNoCopies bool            `v:"no_copies"`
	Since       state.Time      `v:"since"`
	Moved       []shardNumber   `v:"moved"`
	Topics      []comparedTopic `v:"topics"`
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

package ingest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/ingest/resume"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/node/internal/rpc"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/state"
)

// InputMover resumes, on command, the inputs whose records are gone or are in another topic now. It only proposes
// openings and gaps, which are recorded in the groups' logs; partitions.go closes what they replace. It has no state,
// and each command may be repeated.
type InputMover struct {
	cfg        *config.Config
	placements *replica.Placements
	replicas   *replica.Set
	router     *rpc.Router
	topics     *Topics
	open       *OpenPartitions
	inputs     *Inputs
}

// NewInputMover returns the input mover of a node.
func NewInputMover(
	cfg *config.Config, placements *replica.Placements, replicas *replica.Set, router *rpc.Router, topics *Topics,
	open *OpenPartitions, inputs *Inputs,
) *InputMover {
	return &InputMover{cfg: cfg, placements: placements, replicas: replicas, router: router, topics: topics, open: open,
		inputs: inputs}
}

var errNeedsFailoverLevel = fmt.Errorf("this needs feature level %d: run 'anabranch cluster upgrade' first",
	feature.KafkaFailover)

// inputSurvey is the input topics as Kafka has them now, and the groups' positions from just afterwards.
type inputSurvey struct {
	*openSet
	table  *topicTable
	mirror map[string]*mirrorTopic
}

func (im *InputMover) surveyInputs(ctx context.Context, m *mirrorReader) (s inputSurvey, err error) {
	if im.replicas.HighestLevel() < feature.KafkaFailover {
		return s, errNeedsFailoverLevel
	}
	if err := im.topics.adoptNewestList(ctx); err != nil {
		return s, err
	}
	s.table = im.topics.table.Load()
	var names []string
	for _, t := range s.table.list {
		names = append(names, t.Name)
	}
	if s.mirror, err = m.describeTopics(ctx, names); err != nil {
		return s, err
	}
	s.openSet, err = im.open.awaitAll(ctx)
	return s, err
}

func (s *inputSurvey) checkTopics(names []string) error {
	for _, name := range names {
		if s.table.findTopic(name) == nil {
			return fmt.Errorf("%.249s is not an input topic of this cluster", name) // no Kafka topic has a longer name
		}
	}
	return nil
}

// inputPlan is where the replaced partitions continue in a mirror.
type inputPlan struct {
	placings []*placing
	warnings []string
	hasMoves bool
}

// planSwitch only reads. It fails if any partition cannot be placed, and names each of those.
func (im *InputMover) planSwitch(ctx context.Context, m *mirrorReader, starts map[string]string) (*inputPlan, error) {
	s, err := im.surveyInputs(ctx, m)
	if err != nil {
		return nil, err
	}
	if err := s.checkTopics(slices.Sorted(maps.Keys(starts))); err != nil {
		return nil, err
	}
	plan := &inputPlan{hasMoves: s.hasMoves}
	var placings []*placing
	for _, t := range s.table.list {
		topic := s.mirror[t.Name]
		if topic == nil {
			if len(s.topics[t.alias]) > 0 {
				plan.warnings = append(plan.warnings,
					fmt.Sprintf("the input topic %s does not exist: create or mirror it, then run this command again", t.Name))
			}
			continue
		}
		for _, old := range s.listReplaced(t.alias, topic.TopicID, topic.Partitions) {
			p, err := beginPlacing(ctx, m, topic, old, starts[t.Name])
			if err != nil {
				return nil, err
			}
			placings = append(placings, p)
		}
	}
	scans := map[connectors.PartitionID]*partitionScan{}
	for _, p := range placings {
		if p.search != nil {
			scans[p.id] = &p.scan
		}
	}
	if err := m.runScans(ctx, scans); err != nil {
		return nil, err
	}
	lastTimes, err := m.readLastTimes(ctx, s.mirror)
	if err != nil {
		return nil, err
	}
	slices.SortStableFunc(placings, func(a, b *placing) int {
		return cmp.Or(cmp.Compare(a.id.Topic, b.id.Topic), cmp.Compare(a.id.Partition, b.id.Partition))
	})
	var faults []error
	for _, p := range placings {
		faults = append(faults, p.finish())
		applied := p.old.Resume.Bookmark.Latest
		if applied == 0 || applied > state.TimeOf(im.cfg.WallClock()) { // no bookmark, or a producer's clock was ahead
			applied = p.old.Resume.ReadAt
		}
		p.input.CompleteThrough = max(applied, lastTimes[p.id])
		if p.input.Method == connectors.ResumeBehind && p.input.Offset == p.first && p.input.End > p.first {
			plan.warnings = append(plan.warnings, fmt.Sprintf("%s partition %d has only records that are newer than all "+
				"applied records, so unread records may be missing before them", p.id.Topic, p.id.Partition))
		}
		if p.input.Method == connectors.ResumeUnread && p.old.Next > 0 {
			plan.warnings = append(plan.warnings, fmt.Sprintf("%s partition %d is empty in the mirror, and it is not known "+
				"up to which time its records were applied; resend only records that have ids", p.id.Topic, p.id.Partition))
		}
	}
	plan.placings = placings
	return plan, errors.Join(faults...)
}

func (plan *inputPlan) listInputs() (inputs []connectors.ResumedInput) {
	for _, p := range plan.placings {
		inputs = append(inputs, p.input)
	}
	return inputs
}

// hasOpenEnds reports whether the mirror may lack applied records of some partition.
func (plan *inputPlan) hasOpenEnds() bool {
	return slices.ContainsFunc(plan.listInputs(), func(in connectors.ResumedInput) bool {
		return in.Method == connectors.ResumeBehind || in.Method == connectors.ResumeByTime
	})
}

// hasSameOffsets reports whether two plans have found the same places. Records that producers write to the mirror
// directly change none of those.
func (plan *inputPlan) hasSameOffsets(other *inputPlan) bool {
	return slices.EqualFunc(plan.listInputs(), other.listInputs(), func(a, b connectors.ResumedInput) bool {
		return a.Offset == b.Offset || a.Method == connectors.ResumeGiven || a.Method == connectors.ResumeUnread
	})
}

// applyPlan opens the successors of the replaced partitions.
func (im *InputMover) applyPlan(ctx context.Context, plan *inputPlan) error {
	var controls []core.Control
	for _, p := range plan.placings {
		open := p.makeControl()
		if err := im.copyBinlogRun(ctx, p.old.Partition, *open.Partition); err != nil {
			return err
		}
		controls = append(controls, open)
	}
	return im.applyControls(ctx, controls)
}

func (im *InputMover) findGroup(p core.Partition) int {
	return im.placements.GroupOf(core.PartitionShard(p, im.cfg.Plan, im.placements.Sharding()))
}

// placing is the search for the offset of one partition in a mirror.
type placing struct {
	id     connectors.PartitionID
	old    openPartition
	first  int64 // the mirror's first offset
	input  connectors.ResumedInput
	search *resume.Search // nil if the offset is known without one
	scan   partitionScan
	fault  error // why no offset can be chosen
}

func beginPlacing(ctx context.Context, m *mirrorReader, t *mirrorTopic, old openPartition, start string) (*placing, error) {
	n := int32(old.Partition.Partition)
	if n >= t.Partitions {
		return nil, fmt.Errorf("%s has %d partitions, but its partition %d was being read, so the topic is no mirror: "+
			"add the partitions, or run 'anabranch cluster accept-gap %s'", t.Name, t.Partitions, n, t.Name)
	}
	p := &placing{id: t.partitionID(n), old: old, first: t.Starts[n],
		input: connectors.ResumedInput{Topic: t.Name, Partition: n, OldOffset: old.Next, End: t.ends[n]}}
	given, isGiven, err := findGivenOffset(ctx, m, t, n, start)
	switch {
	case err != nil:
		return nil, fmt.Errorf("start of %s: %w", t.Name, err)
	case isGiven:
		p.input.Offset, p.input.Method = given, connectors.ResumeGiven
	case old.Resume.ReadAt == 0 && (old.Next == 0 || t.Starts[n] == t.ends[n]):
		p.input.Offset, p.input.Method = t.Starts[n], connectors.ResumeUnread
	case old.Resume.ReadAt == 0:
		p.fault = errors.New("it is not known which records were applied, because the partition was not read to " +
			"its end since it was opened, or since the upgrade")
	default:
		p.search = resume.NewSearch(&old.Resume)
		p.scan = partitionScan{next: t.Starts[n], end: t.ends[n], visit: p.search.AddRecord}
		if from := p.search.From(); from > 0 { // Kafka's search passes over records without a timestamp
			p.scan.next, err = findOffset(ctx, m.fetcher, t.Name, n, from)
		}
	}
	return p, err
}

// findGivenOffset returns the offset that a start stands for. A list of offsets may leave a partition out.
func findGivenOffset(
	ctx context.Context, m *mirrorReader, t *mirrorTopic, n int32, text string,
) (offset int64, isGiven bool, err error) {
	start, err := connectors.ParseStart(text)
	offset, isListed := start.Offsets[n]
	switch {
	case err != nil, text == "", start.Offsets != nil && !isListed:
		return 0, false, err
	case text == "earliest":
		return t.Starts[n], true, nil
	case start.Latest:
		return t.ends[n], true, nil
	case start.Time != 0:
		offset, err = findOffset(ctx, m.fetcher, t.Name, n, start.Time)
		return offset, true, err
	case !isListed:
		offset = start.Offset
	}
	if offset < t.Starts[n] || offset > t.ends[n] {
		return 0, false, fmt.Errorf("partition %d needs an offset from %d to %d", n, t.Starts[n], t.ends[n])
	}
	return offset, true, nil
}

func (p *placing) finish() error {
	if p.search != nil {
		p.input.Offset, p.input.Method, p.fault = p.search.Finish(p.scan.next)
	}
	if p.fault != nil {
		return fmt.Errorf("%s partition %d: %w; make sure that the mirror is stopped, and give the offset with "+
			"--start %s=%d:OFFSET", p.id.Topic, p.id.Partition, p.fault, p.id.Topic, p.id.Partition)
	}
	return nil
}

func (p *placing) makeControl() core.Control {
	successor, carried := p.old.Partition, p.old.Resume
	successor.TopicID = p.id.TopicID
	carried.IDShift += p.old.Next - p.input.Offset
	return core.Control{Kind: core.ControlOpen, Partition: &successor, From: p.input.Offset, Resume: &carried}
}

// closeTimeout is how long the groups may take to close the partitions that were replaced.
const closeTimeout = 8 * time.Second

// applyControls gives each control to the group that has its partition, and waits until the replaced partitions
// are closed.
func (im *InputMover) applyControls(ctx context.Context, controls []core.Control) error {
	byGroup := make([][]core.Control, im.cfg.Groups)
	for _, c := range controls {
		id := im.findGroup(*c.Partition)
		byGroup[id] = append(byGroup[id], c)
	}
	for id, own := range byGroup {
		if err := im.sendControls(ctx, id, own); err != nil {
			return err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, closeTimeout)
	defer cancel()
	for {
		for id := range byGroup { // without controls, a leader only makes its list again
			if err := im.sendControls(ctx, id, nil); err != nil {
				return err
			}
		}
		open, err := im.open.fetchAll(ctx)
		isPending := func(c core.Control) bool {
			return len(open.topics[c.Partition.Topic]) > 1 || open.findPartition(*c.Partition) == nil
		}
		if err == nil && !slices.ContainsFunc(controls, isPending) {
			return nil
		}
		if !wait.Sleep(ctx, kafkaRetryEvery) {
			return fmt.Errorf("the inputs were resumed, but not all groups have closed the old partitions yet: %w", ctx.Err())
		}
	}
}

func (im *InputMover) sendControls(ctx context.Context, id int, controls []core.Control) error {
	q := &resumeRequest{Group: uint64(id), Controls: controls}
	_, err := rpc.RouteToGroup(ctx, im.router, id, callResumeInputs, rpc.Idempotent, q, rpc.WithEmptyAnswer(im.serveResume))
	if err != nil {
		return fmt.Errorf("resume the inputs of group %d: %w", id, err)
	}
	return nil
}

func (im *InputMover) serveResume(ctx context.Context, q *resumeRequest) error {
	return im.replicas.WithLeader(int(q.Group), func(g *group.Group) error {
		defer im.inputs.reassignPartitions()
		kinds := []string{core.ControlOpen, core.ControlGap, core.ControlBinlog}
		for _, c := range q.Controls {
			if !slices.Contains(kinds, c.Kind) || c.Partition == nil {
				return fmt.Errorf("control %q does not resume an input", c.Kind)
			}
			reply, err := g.SubmitControl(ctx, c)
			switch {
			case err != nil:
				return err
			case reply.Code == "gap_elsewhere": // the partition has passed the gap
			case reply.Outcome != core.OutcomeApplied:
				return fmt.Errorf("partition %s was not resumed: %s; run the command again", c.Partition, reply.Code)
			case c.Kind != core.ControlBinlog:
				im.cfg.Log.Info("input resumed by command", "group", q.Group, "topic", kafkaName(im.cfg, c.Partition.Topic),
					"partition", c.Partition.Partition, "offset", max(c.From, c.To), "reason", cmp.Or(c.Reason, "mirror"))
			}
		}
		return nil
	})
}

type resumeRequest struct {
	Group    uint64         `v:"group"`
	Controls []core.Control `v:"controls"`
}

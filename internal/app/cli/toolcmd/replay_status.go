package toolcmd

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"anabranch.dev/bench/replay"
	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/clusterapi"
	"anabranch.dev/engine/node"
	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/lib/settled"
	"anabranch.dev/internal/lib/textfile"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// clusterStatus is what replay reads of GET /v1/cluster, to wait for the cluster and to
// count the outcomes of its events.
type clusterStatus clusterapi.ClusterBody

// isOfTopic reports whether the input belongs to a topic. Older nodes report no topic ids.
func isOfTopic(in clusterapi.InputBody, name, id string) bool {
	return in.Name == name && in.Partition >= 0 && cmp.Or(in.TopicID, id) == id
}

// readsTopic reports whether the node reads a topic. A partition that waits for a leader has
// no topic id, and must not pass for that of an older node.
func (s *clusterStatus) readsTopic(name, id string) bool {
	hasIDs := slices.ContainsFunc(s.Inputs, func(in clusterapi.InputBody) bool { return in.Name == name && in.TopicID != "" })
	return slices.ContainsFunc(s.Inputs, func(in clusterapi.InputBody) bool { return isOfTopic(in, name, id) && (in.TopicID != "" || !hasIDs) })
}

func (r *replayRun) fetchStatus(ctx context.Context) (clusterStatus, error) {
	ctx, cancel := context.WithTimeout(ctx, r.flags.stall)
	defer cancel()
	s, _, err := api.Call[clusterStatus](ctx, r.flags.client, api.Get(nil, "cluster"))
	return s, err
}

const (
	pollInterval = 100 * time.Millisecond
	// busyGrace is how long replay waits, once its records are applied, for a cluster that has
	// other work and may never be idle.
	busyGrace = 3 * time.Second
)

// awaitInputs returns the status once the node has started and opened all input topics.
func (r *replayRun) awaitInputs(ctx context.Context) (clusterStatus, error) {
	for began, told := time.Now(), false; ; {
		s, err := r.fetchStatus(ctx)
		closed := slices.IndexFunc(r.plan.Topics, func(t topology.Topic) bool { return t.Input && s.findTopicName(t.Alias) == "" })
		if err == nil && closed >= 0 {
			err = fmt.Errorf("%s does not read topic %s: %s", r.flags.client.Addr, r.plan.Topics[closed].Alias, cmp.Or(s.NotReady,
				"check that the topic exists"))
		} else if !api.IsTemporary(err) {
			return s, err
		}
		if time.Since(began) > r.flags.stall {
			return s, err
		}
		if !told && time.Since(began) > time.Second {
			told = true
			ui.Printf(r.errs, "waiting up to %s for the node: %v\n", r.flags.stall, textfile.JoinErrorLines(err))
		}
		if !wait.Sleep(ctx, pollInterval) {
			return s, ctx.Err()
		}
	}
}

// awaitSettled waits until the inputs are applied up to ends and all output is delivered.
// Nodes may restart and leaders change meanwhile, as long as there is progress.
func (r *replayRun) awaitSettled(ctx context.Context, ends offsets) (clusterStatus, error) {
	bar := ui.NewProgress(r.errs, "applying", ends.sum())
	defer bar.Finish()
	var watch settled.Watch
	var logTime time.Time
	progressed, leastUnread, leastUnsent := time.Now(), int64(math.MaxInt64), 0
	for {
		s, cause := r.fetchStatus(ctx)
		if cause == nil {
			if err := s.checkRunning(); err != nil {
				return s, err
			}
			unread, where := s.countUnread(ends)
			unsent := s.countUnsent()
			bar.SetDone(ends.sum() - unread)
			if unread < leastUnread || unsent < leastUnsent || unread > 0 && s.replayTime().After(logTime) {
				progressed, leastUnread, leastUnsent, logTime = time.Now(), unread, unsent, s.replayTime()
			}
			shared := unread == 0 && s.hasPassed(ends)
			busy := unread == 0 && (shared || unsent == 0 && s.Clock != node.ClockReplay) && time.Since(progressed) > busyGrace
			if watch.AddSample(unread == 0, s.countGroups(), s.leaderReports()) || busy {
				if shared {
					ui.Printf(r.errs, "other producers write to these topics too: the counts include their events\n")
				}
				return s, nil
			}
			cause = fmt.Errorf("%d input records are not applied%s, and %d output records or messages between groups "+
				"are not delivered", unread, where, unsent)
		}
		if time.Since(progressed) > r.flags.stall {
			return s, fmt.Errorf("the events are in Kafka, but the cluster has made no progress for %s: %w; "+
				"see 'anabranch cluster status'", r.flags.stall, cause)
		}
		if !wait.Sleep(ctx, pollInterval) {
			return s, ctx.Err()
		}
	}
}

// offsets holds one offset for each partition.
type offsets map[connectors.PartitionID]int64

func (o offsets) sum() (n int64) {
	for _, offset := range o {
		n += offset
	}
	return n
}

// findTopicName returns Kafka's name of an open input topic, or "".
func (s *clusterStatus) findTopicName(alias string) string {
	for _, in := range s.Inputs {
		if in.Topic == alias && in.Partition >= 0 {
			return in.Name
		}
	}
	return ""
}

func (s *clusterStatus) findInput(p connectors.PartitionID) clusterapi.InputBody {
	for _, in := range s.Inputs {
		if isOfTopic(in, p.Topic, p.TopicID) && in.Partition == p.Partition {
			return in
		}
	}
	return clusterapi.InputBody{State: "not open"}
}

// countUnread counts the records before ends that are not applied, and says where most are.
func (s *clusterStatus) countUnread(ends offsets) (n int64, where string) {
	var most int64
	for p, end := range ends {
		in := s.findInput(p)
		if n += max(0, end-in.Next); end-in.Next > most {
			most, where = end-in.Next, fmt.Sprintf(" (%s/%d is at offset %d of %d, %s)", p.Topic, p.Partition, in.Next, end, in.State)
		}
	}
	return n, where
}

func (s *clusterStatus) hasPassed(ends offsets) bool {
	for p, end := range ends {
		if s.findInput(p).Next > end {
			return true
		}
	}
	return false
}

func (s *clusterStatus) countUnsent() (n int) {
	for _, g := range s.leaderReports() {
		n += g.OutboxRecords + g.LaneMessages
	}
	return n
}

// replayTime returns the log time under the replay clock, and otherwise zero.
func (s *clusterStatus) replayTime() time.Time {
	var latest time.Time
	for _, g := range s.listReplicas() {
		if s.Clock == node.ClockReplay && g.Group == 0 && g.LogTime.After(latest) {
			latest = g.LogTime
		}
	}
	return latest
}

func (s *clusterStatus) countGroups() int { return (*clusterapi.ClusterBody)(s).CountGroups() }

// listReplicas returns the replicas of all nodes, because the asked one may hold only some groups.
func (s *clusterStatus) listReplicas() (list []clusterapi.GroupBody) {
	for _, n := range (*clusterapi.ClusterBody)(s).ListNodes() {
		list = append(list, n.Groups...)
	}
	return list
}

// checkRunning reports a halted group, which waiting does not mend.
func (s *clusterStatus) checkRunning() error {
	for _, g := range s.listReplicas() {
		if g.Halted != "" {
			return fmt.Errorf("group %d is halted: %s", g.Group, g.Halted)
		}
	}
	return nil
}

func (s *clusterStatus) leaderReports() (list []settled.Group) {
	for _, n := range s.Nodes {
		for _, g := range n.Groups {
			if g.Role == "leader" {
				list = append(list, settled.Group{Group: g.Group, Commit: g.Commit, Applied: g.Applied, OutboxRecords: g.OutboxRecords, LaneMessages: g.LaneMessages})
			}
		}
	}
	return list
}

// replaySummary is the command's output.
type replaySummary struct {
	Dataset     string         `json:"dataset"`
	Rows        int            `json:"rows"`
	Amount      string         `json:"amount"`
	Loaded      int            `json:"loaded"`
	Events      int64          `json:"events"`
	Applied     int64          `json:"applied"`
	Duplicates  int64          `json:"duplicates"`
	DeadLetters int64          `json:"dead_letters"`
	Ignored     int64          `json:"ignored"`
	LeftOut     map[string]int `json:"left_out,omitempty"`
	Seconds     float64        `json:"seconds"`
}

func (r *replayRun) printSummary(script *replay.Script, before, after *clusterStatus, took time.Duration) error {
	s := replaySummary{Dataset: script.Name, Rows: script.Totals.Rows, Loaded: countNew(script), LeftOut: script.LeftOut, Seconds: took.Seconds()}
	s.Amount = state.Decimal(script.Totals.Amount).String()
	count := func(c *clusterStatus, sign int64) {
		for _, i := range c.Inputs {
			s.Events += sign * i.Events
			s.Applied += sign * i.Applied
			s.Duplicates += sign * i.Duplicates
			s.Ignored += sign * i.Ignored
			s.DeadLetters += sign * i.Bad
		}
	}
	count(after, 1)
	count(before, -1)
	return r.flags.out.PrintValue(s, func(w *ui.Page) {
		t := ui.NewTable("DATA SET", ">ROWS", ">AMOUNT", ">LOADED", ">EVENTS", ">APPLIED", ">DUPLICATES", ">DEAD LETTERS", ">SECONDS")
		t.AddRow(s.Dataset, s.Rows, s.Amount, s.Loaded, s.Events, s.Applied, s.Duplicates, s.DeadLetters, fmt.Sprintf("%.1f", s.Seconds))
		w.PrintTable(t)
		for _, what := range slices.Sorted(maps.Keys(s.LeftOut)) {
			w.Printf("left out: %d %s\n", s.LeftOut[what], what)
		}
		if s.Ignored > 0 {
			w.Printf("ignored: %d events that Anabranch does not use\n", s.Ignored)
		}
		if s.DeadLetters > 0 {
			w.Println("see 'anabranch dead-letters list' for the causes")
		}
	})
}

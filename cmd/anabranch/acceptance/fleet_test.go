package acceptance

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors/kafka"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/lib/settled"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

// fleet is three processes of one cluster.
type fleet struct {
	t        *testing.T
	dir      string
	configs  []string
	peers    []string              // where they listen for each other
	reached  []string              // where they reach each other, the same if nothing stands between
	kafka    string                // more of the section kafka
	nodes    []*process.Node       // nil: not running
	secure   func(n *process.Node) // nil: their APIs are open
	faulty   process.Build         // "": the program under test, else on disks that take orders
	realDisk bool                  // of a faulty program only the clock takes orders

	patience time.Duration // with what the nodes come to
	managed  bool          // who ends because its disk hangs is started again
	hung     int           // how often that was
}

// startFleet starts and forms a cluster with a pseudonym key. settings go into
// its cluster section; sections, which may be nil, gives more of a node's file.
func startFleet(t *testing.T, broker, key, settings string, sections func(i int) string) *fleet {
	t.Helper()
	f := newFleet(t, broker, key, settings, sections)
	f.form()
	return f
}

// newFleet writes the configuration of a cluster that does not run yet.
func newFleet(t *testing.T, broker, key, settings string, sections func(i int) string) *fleet {
	t.Helper()
	f := planFleet(t)
	f.configure(broker, key, settings, sections)
	return f
}

// planFleet finds folders and addresses for three nodes.
func planFleet(t *testing.T) *fleet {
	t.Helper()
	f := &fleet{t: t, dir: t.TempDir(), nodes: make([]*process.Node, 3), patience: long}
	for _, port := range process.FreePorts(t, len(f.nodes)) {
		f.peers = append(f.peers, "127.0.0.1:"+strconv.Itoa(port))
	}
	f.reached = slices.Clone(f.peers)
	return f
}

// configure makes the input topics and writes the nodes' configuration.
func (f *fleet) configure(broker, key, settings string, sections func(i int) string) {
	f.t.Helper()
	makeTopics(f.t, broker)
	for i, peer := range f.peers {
		more := ""
		if sections != nil {
			more = sections(i)
		}
		at := strconv.Quote(peer)
		if f.reached[i] != peer {
			at += ", advertise: " + strconv.Quote(f.reached[i])
		}
		path := filepath.Join(f.dir, fmt.Sprintf("n%d.yaml", i+1))
		text := fmt.Sprintf("node: {id: n%d, data: %s, peer: %s, http: \"127.0.0.1:0\"}\ncluster: {name: dev, join: [%s]%s}\n"+
			"kafka: {brokers: [%s]%s}\nprivacy: {pseudonym_key_file: %s}\n%s\n", i+1, f.data(i), at, strings.Join(f.reached, ", "), settings, broker, f.kafka, key, more)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			f.t.Fatal(err)
		}
		f.configs = append(f.configs, path)
	}
}

// form starts all nodes and makes them a cluster.
func (f *fleet) form() {
	f.t.Helper()
	for i := range f.configs {
		f.start(i)
	}
	if code, out := f.nodes[0].RunCommand("cluster", "init"); code != 0 {
		f.t.Fatalf("cluster init = %d: %s", code, out)
	}
}

// makeTopics makes the input topics as 'anabranch dev' has them.
func makeTopics(t *testing.T, broker string) {
	t.Helper()
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	ensureTopics(t, broker, assembly.KafkaTopics(plan))
}

func ensureTopics(t *testing.T, broker string, topics []kafka.Topic) {
	t.Helper()
	admin, err := kafka.NewAdmin(kafka.Config{Brokers: seeds(broker)})
	if err != nil {
		t.Fatal(err)
	}
	defer admin.Close()
	ctx, cancel := context.WithTimeout(t.Context(), process.Timeout)
	defer cancel()
	if err := admin.EnsureTopics(ctx, topics); err != nil {
		t.Fatal(err)
	}
}

func (f *fleet) data(i int) string { return filepath.Join(f.dir, fmt.Sprintf("n%d", i+1)) }

// faultyDir is the folder by which a faulty program takes orders.
func (f *fleet) faultyDir(i int) string {
	if f.realDisk {
		return f.data(i) + "-faults"
	}
	return f.data(i)
}

func (f *fleet) start(i int) {
	f.t.Helper()
	if f.faulty != "" {
		f.nodes[i] = f.faulty.StartFaulty(f.t, f.faultyDir(i), f.configs[i])
	} else {
		f.nodes[i] = process.StartServe(f.t, f.configs[i])
	}
	if f.secure != nil {
		f.secure(f.nodes[i])
	}
}

func (f *fleet) kill(i int) {
	f.nodes[i].Kill()
	f.nodes[i] = nil
}

// view is a node's own view of its cluster.
type view struct {
	Ready    bool   `json:"ready"`
	NotReady string `json:"not_ready"`
	Groups   []struct {
		Role, Leader, Replica, Damaged string
		Term, Commit, Applied          uint64
		SnapshotIndex                  uint64 `json:"snapshot_index"`
		OutboxRecords                  int    `json:"outbox_records"`
	} `json:"groups"`
}

// serves reports whether a node is ready, but for the alarm that a test raises by damaging
// its replica twice.
func (v view) serves() bool {
	return v.Ready || strings.Contains(v.NotReady, "keeps being quarantined")
}

// tend starts nodes again that have ended because their disk hung, if that is
// wanted, as a process manager does. A disk that others keep busy may hang at any
// time; no other reason is one to end.
func (f *fleet) tend() {
	f.t.Helper()
	for i, n := range f.nodes {
		if n == nil || !f.managed {
			continue
		}
		select {
		case <-n.Done():
			if !strings.Contains(n.Stderr(), "anabranch: disk hangs") {
				f.t.Fatalf("n%d ended:\n%s", i+1, tailOf(n.Output()))
			}
			f.hung++
			f.start(i)
		default:
		}
	}
}

// look asks a node for its view; ok is false if it has none now.
func (f *fleet) look(i int) (v view, ok bool) {
	f.t.Helper()
	f.tend()
	return v, f.nodes[i] != nil && f.nodes[i].Get("/v1/cluster", &v) == nil && len(v.Groups) > 0
}

// leader waits for a node that leads.
func (f *fleet) leader() (lead int) {
	f.t.Helper()
	process.WaitUntil(f.t, f.patience, "a leader", func() bool {
		for i := range f.nodes {
			if v, ok := f.look(i); ok && v.Groups[0].Role == "leader" && v.serves() {
				lead = i
				return true
			}
		}
		return false
	})
	return lead
}

// caughtUp waits until a node is ready and has applied what was committed when
// it was asked first.
func (f *fleet) caughtUp(i int) {
	f.t.Helper()
	lead := f.leader()
	v, _ := f.look(lead) // of all groups, though it may lead the first only
	var own view
	process.WaitUntil(f.t, f.patience, fmt.Sprintf("n%d caught up", i+1), func() bool {
		var ok bool
		own, ok = f.look(i)
		select {
		case <-f.nodes[i].Done():
			f.t.Fatalf("n%d ended:\n%s", i+1, f.nodes[i].Output())
		default:
		}
		for i := range v.Groups {
			ok = ok && own.Groups[i].Applied >= v.Groups[i].Commit
		}
		return ok && own.serves()
	})
}

// settle waits until everything in the input topics is applied and delivered.
func (f *fleet) settle(records int64) process.Status {
	f.t.Helper()
	var s process.Status
	var watch settled.Watch
	process.WaitUntil(f.t, long, "inputs applied and delivered", func() bool {
		s = f.nodes[f.leader()].Status()
		return s.IsSettled(&watch, records)
	})
	return s
}

// sameDigests waits until all replicas stand at one index and compares every
// shard's digest. It returns how many shards have rows.
func (f *fleet) sameDigests() (filled int) {
	f.t.Helper()
	type shard struct {
		Shard  int
		Index  uint64
		Digest string
	}
	all := make([][]shard, len(f.nodes))
	process.WaitUntil(f.t, f.patience, "replicas at one index", func() bool {
		for i, n := range f.nodes {
			var answer struct{ Shards []shard }
			if n.Get("/v1/shards?consistency=stale", &answer) != nil || len(answer.Shards) == 0 {
				return false
			}
			all[i] = answer.Shards
		}
		return !slices.ContainsFunc(all, func(list []shard) bool {
			return !slices.EqualFunc(list, all[0], func(a, b shard) bool { return a.Index == b.Index })
		})
	})
	for i := range all {
		if !slices.Equal(all[i], all[0]) {
			f.t.Errorf("n%d at index %d: shards differ from n1's", i+1, all[i][0].Index)
		}
	}
	for _, s := range all[0] {
		if s.Digest != (state.Digest{}).String() {
			filled++
		}
	}
	return filled
}

// stop ends all nodes in order and opens the state that each leaves.
func (f *fleet) stop() (left []*stopped) {
	f.t.Helper()
	for _, n := range f.nodes {
		n.Signal(os.Interrupt)
	}
	for i, n := range f.nodes {
		if code := n.AwaitExit(); code != 0 {
			f.t.Fatalf("n%d: exit code %d:\n%s", i+1, code, n.Output())
		}
		left = append(left, openStopped(f.t, f.data(i)))
	}
	return left
}

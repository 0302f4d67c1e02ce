package sim

import (
	"container/heap"
	"fmt"
	"math/rand/v2"
	"reflect"
	"runtime/debug"

	"github.com/cespare/xxhash/v2"

	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/topology"
)

// world is one run: the queue of steps in virtual time and everything they act on. All
// randomness comes from its three sources.
type world struct {
	sharding       state.Sharding
	cfg            Config
	plan           *topology.Plan
	tables         []*state.Table
	codec          *codec.Codec
	workload       Workload
	rng            *rand.Rand // for faults and timing
	content        *rand.Rand // for the workload
	readers        *rand.Rand // for client reads
	now            state.Time
	queue          steps
	seq            uint64
	steps          int
	hash           *xxhash.Digest
	kafka          *kafka
	groups         []*group
	cluster        *cluster      // nil: every node holds every group
	archive        *archiver     // nil without restores
	cuts           *cuts         // nil without [Config.Cuts]
	stateTopics    []*stateTopic // nil without [Config.Republishes]
	clients        clients
	report         *Report
	errs           []error
	lost           map[string]int64 // events lost in gaps, by partition
	lostEvents     []operators.Event
	commands       int              // counter for ids of controls and imports
	placements     []core.Placement // the newest placement of each shard
	previousGroup  []int            // the group that a shard has left, -1 if none
	maxSkew        state.Time       // how far ahead clocks can have taken log time
	incarnation    uint64
	moving         bool     // shards move
	pausing        bool     // the cluster is being paused and regrouped
	halting        bool     // groups may halt; such runs have no gaps
	builds         []uint64 // the feature levels that replicas may know, oldest first
	upgrading      bool     // replicas now start only with the newest build
	pendingImports map[string]func(code string)
	types          map[string]reflect.Type // of payloads, by the type of their events

	healed state.Time // when faults ended, or 0
	done   bool
}

// Run simulates one seed. The error is a [Failure] if an invariant broke, or if
// something panicked.
func Run(cfg Config, workload Workload, checkers ...Checker) (report *Report, err error) {
	cfg = cfg.withDefaults()
	if err := cfg.validate(); err != nil {
		return nil, err
	}
	defer func() {
		if what := recover(); what != nil {
			err = &Failure{ReplayCommand: cfg.ReplayCommand, Errs: []error{fmt.Errorf("panic: %v\n%s", what, debug.Stack())}}
		}
	}()
	w := newWorld(cfg, workload)
	if watcher, is := workload.(Watcher); is {
		watcher.Watch(Live{w})
	}
	w.scheduleFirstSteps()
	for !w.done && len(w.errs) == 0 && len(w.queue) > 0 {
		s := heap.Pop(&w.queue).(step)
		w.now = s.at
		s.fn()
		if w.steps++; w.steps > cfg.limitSteps() {
			w.failf("V13: %d steps and no end: %s", w.steps, w.pendingWork())
		}
	}
	if len(w.errs) == 0 {
		w.checkInvariants(checkers)
	}
	w.report.Trace = w.hash.Sum64()
	w.report.Virtual = w.now - epoch
	if len(w.errs) > 0 {
		return w.report, &Failure{ReplayCommand: cfg.ReplayCommand, Errs: w.errs}
	}
	return w.report, nil
}

// epoch is when virtual time begins.
const epoch = state.Time(1_795_251_600_000_000) // 2026-11-21T09:00:00Z

// maxSteps ends a livelocked run.
const maxSteps = 300_000

// limitSteps allows more steps for republishes, because each leader also polls and walks every state topic.
func (c Config) limitSteps() int {
	if c.Republishes {
		return 2 * maxSteps * c.Spacing
	}
	return maxSteps * c.Spacing
}

// deadline is how long after healing everything must be done.
const deadline = 3 * state.Minute

// step is something that happens at a virtual time.
type step struct {
	at  state.Time
	seq uint64
	fn  func()
}

type steps []step

func (s steps) Len() int { return len(s) }
func (s steps) Less(i, j int) bool {
	return s[i].at < s[j].at || s[i].at == s[j].at && s[i].seq < s[j].seq
}
func (s steps) Swap(i, j int) { s[i], s[j] = s[j], s[i] }
func (s *steps) Push(x any)   { *s = append(*s, x.(step)) }
func (s *steps) Pop() any {
	old := *s
	last := old[len(old)-1]
	old[len(old)-1] = step{}
	*s = old[:len(old)-1]
	return last
}

func newWorld(cfg Config, workload Workload) *world {
	w := &world{cfg: cfg, workload: workload, plan: workload.Plan(), now: epoch, incarnation: 1, codec: codec.New(), hash: xxhash.New(),
		lost: map[string]int64{}, pendingImports: map[string]func(string){}, types: map[string]reflect.Type{},
		rng:     rand.New(rand.NewPCG(cfg.Seed, 1)),
		content: rand.New(rand.NewPCG(cfg.Content, 2)),
		readers: rand.New(rand.NewPCG(cfg.Seed, 3)),
		report:  &Report{Seed: cfg.Seed, Groups: cfg.Groups, Clock: cfg.Clock, Counts: map[string]int64{}}}
	w.tables, w.sharding = core.Tables(w.plan), cfg.ShardingOf(w.plan)
	w.moving = (cfg.Groups > 1 || cfg.Regroups) && cfg.Clock == core.ClockWall && w.rng.IntN(4) > 0 && !w.isDisabled(Moves) && !cfg.Lossy
	w.halting = cfg.Clock == core.ClockWall && w.rng.IntN(3) == 0 && !w.isDisabled(Halts) && !cfg.Lossy
	w.builds = w.pickBuilds()
	for s := range cfg.Shards {
		w.placements = append(w.placements, core.Placement{Shard: state.Shard(s), Group: w.initialGroup(state.Shard(s))})
		w.previousGroup = append(w.previousGroup, -1)
	}
	w.kafka = newKafka(w)
	w.clients.w = w
	for id := range cfg.Groups {
		w.groups = append(w.groups, newGroup(w, id))
	}
	return w
}

func (w *world) scheduleFirstSteps() {
	startStateTopics(w)
	for _, g := range w.groups {
		g.electLeader()
	}
	w.runAfter(state.Millisecond, w.produceInputs)
	w.runAfter(100*state.Millisecond, w.superviseRun)
	w.runAfter(state.Second, w.resolveAlarms)
	w.startPacer()
	w.scheduleOutage()
	w.scheduleFaults()
	w.scheduleTopicChanges()
	w.scheduleProgressFaults()
	w.scheduleMoves()
	w.scheduleUpgrade()
	w.scheduleRecoveries()
	w.scheduleRegroups()
	w.scheduleResizes()
	startCuts(w)
	startArchive(w)
}

// runAfter schedules fn in virtual time.
func (w *world) runAfter(d state.Time, fn func()) {
	w.seq++
	heap.Push(&w.queue, step{at: w.now + max(d, 1), seq: w.seq, fn: fn})
}

// randomTime draws a duration from [low, high].
func (w *world) randomTime(low, high state.Time) state.Time {
	return low + state.Time(w.rng.Int64N(int64(high-low)+1))
}

// faultOneIn is true one time in n, and never after healing.
func (w *world) faultOneIn(n int) bool { return w.isRough() && w.rng.IntN(n) == 0 }

// isRough reports whether single messages and requests can go wrong now; see [Config.Spacing].
func (w *world) isRough() bool {
	return w.hasFaults() && int64(w.now/state.Second)%int64(w.cfg.Spacing) == 0
}

func (w *world) countPath(name string) { w.report.Counts[name]++ }

func (w *world) failf(format string, args ...any) {
	err := fmt.Errorf(format, args...)
	w.tracef("FAIL %v", err)
	w.errs = append(w.errs, err)
}

// tracef adds a line to the trace and its hash.
func (w *world) tracef(format string, args ...any) {
	line := fmt.Appendf(nil, "%12.6f ", float64(w.now-epoch)/float64(state.Second))
	line = fmt.Appendf(line, format, args...)
	line = append(line, '\n')
	w.hash.Write(line)
	if w.cfg.Trace != nil {
		w.cfg.Trace.Write(line)
	}
}

// produceInputs polls the workload until it is exhausted, then schedules healing.
func (w *world) produceInputs() {
	if more := w.workload.Produce(w.content, w.now, w.routeInput); !more {
		w.cuts.endInput()
		w.runAfter(w.randomTime(state.Second, 3*state.Second), w.healFaults)
		return
	}
	if waiter, ok := w.workload.(MasterDataWaiter); ok && w.kafka.isMasterDataApplied() {
		waiter.NoteMasterDataApplied()
	}
	if w.isResizing() {
		w.countPath("input while " + w.phase())
	}
	w.runAfter(w.stretch(w.randomTime(state.Millisecond, 40*state.Millisecond), inputStretch), w.produceInputs)
}

// routeInput hands an input to a client or to Kafka, after its delay.
func (w *world) routeInput(in Input) {
	if in.After > 0 {
		late := in.After
		in.After = 0
		w.kafka.delayed++
		w.runAfter(late, func() {
			w.kafka.delayed--
			w.routeInput(in)
		})
		return
	}
	if in.Command != nil {
		w.clients.addRequest(in)
		return
	}
	w.kafka.produceInput(in)
}

// groupOf is where a shard is now, group shards included.
func (w *world) groupOf(s state.Shard) int {
	if int(s) >= w.cfg.Shards {
		return int(s) - w.cfg.Shards
	}
	return w.placements[s].Group
}

func (w *world) initialGroup(s state.Shard) int {
	if w.sharding.Reserved > 0 {
		return w.sharding.FirstGroup(s, w.cfg.Groups)
	}
	return int(s) % w.cfg.Groups
}

// superviseRun runs ten times a second. It ends the run once the healed cluster is at
// rest, or fails it at the deadline (V13).
func (w *world) superviseRun() {
	w.openGate()
	if w.healed != 0 {
		waiting := w.pendingWork()
		if waiting == "" {
			w.done = true
			return
		}
		if w.now-w.healed > deadline {
			w.failf("V13: %v after healing: %s", (w.now - w.healed).Wall().Format("04:05"), waiting)
			return
		}
	}
	w.runAfter(100*state.Millisecond, w.superviseRun)
}

// openGate opens the remaining topics once every group has read those that come first.
func (w *world) openGate() {
	for _, g := range w.groups {
		if l := g.leader; l == nil || !l.isReady() || !l.machines.FirstTopicsRead() {
			return
		}
	}
	for _, g := range w.groups {
		g.leader.machines.Intake.OpenAll()
		g.leader.driveMachines()
	}
}

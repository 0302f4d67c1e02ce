package roster

import (
	"maps"
	"slices"
	"sync"
	"time"

	"anabranch.dev/engine/fitness"
	"anabranch.dev/state"
)

// Links records which peers and Kafka brokers respond to this node, and what the other members report of their own
// links. It makes no calls. Until [Links.BeginTracking], nothing is known, and all nodes count as equally fit.
type Links struct {
	node   string
	origin time.Time // of the tracker's clock

	mu      sync.Mutex       // guards what follows
	tracker *fitness.Tracker // nil before BeginTracking
	reports map[string]linkReport
}

// linkReport is the latest report of another member.
type linkReport struct {
	report      fitness.Report
	requestedAt time.Time
}

// keepReportsFor is how long the report of a silent or removed member is kept.
const keepReportsFor = time.Minute

// NewLinks returns the links of a node that does not probe yet.
func NewLinks(node string) *Links {
	return &Links{node: node, origin: time.Now(), reports: map[string]linkReport{}}
}

func (l *Links) now() state.Time { return state.Time(time.Since(l.origin).Microseconds()) }

// BeginTracking must be called when the probes begin, before any response is recorded.
func (l *Links) BeginTracking() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.tracker = fitness.NewTracker(l.node, l.now())
}

// RecordPeer records that another member has responded to a probe.
func (l *Links) RecordPeer(node string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.tracker.RecordPeer(node, l.now())
}

// RecordBroker records that a broker has responded to a probe.
func (l *Links) RecordBroker(broker string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.tracker.RecordBroker(broker, l.now())
}

// RecordReport stores the report of another member.
func (l *Links) RecordReport(report fitness.Report, requestedAt time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	maps.DeleteFunc(l.reports, func(_ string, r linkReport) bool { return time.Since(r.requestedAt) > keepReportsFor })
	l.reports[report.Node] = linkReport{report, requestedAt}
}

// BuildReport describes this node's links.
func (l *Links) BuildReport() fitness.Report {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.tracker == nil {
		return fitness.Report{Node: l.node}
	}
	return l.tracker.BuildReport(l.now())
}

// ChooseSuccessor returns the fittest of some members, or "" if none is fitter than this node.
func (l *Links) ChooseSuccessor(nodes []string) (string, fitness.Advantage) {
	return fitness.ChooseSuccessor(new(l.BuildReport()), l.listCandidates(nodes))
}

// ListMissedBrokers returns the ids of the brokers that other members reach, and this node does not.
func (l *Links) ListMissedBrokers() []string {
	l.mu.Lock()
	nodes := slices.Collect(maps.Keys(l.reports))
	l.mu.Unlock()
	return fitness.ListMissedBrokers(new(l.BuildReport()), l.listCandidates(nodes))
}

func (l *Links) listCandidates(nodes []string) (candidates []fitness.Candidate) {
	for _, node := range nodes {
		if c, ok := l.findCandidate(node); ok {
			candidates = append(candidates, c)
		}
	}
	return candidates
}

// IsAsFit reports whether a member reaches everything that this node reaches.
func (l *Links) IsAsFit(node string) bool {
	own := l.BuildReport()
	if own.Watched == 0 {
		return true
	}
	c, ok := l.findCandidate(node)
	return ok && fitness.IsAsFit(&own, &c)
}

func (l *Links) findCandidate(node string) (c fitness.Candidate, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	r, ok := l.reports[node]
	return fitness.Candidate{Report: r.report, Age: state.Time(time.Since(r.requestedAt).Microseconds())}, ok
}

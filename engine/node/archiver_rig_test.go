package node

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/objectstore"
	"anabranch.dev/engine/archive"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/countertest"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/topology"
)

// testStore is an archive's store that can be absent, or hang.
type testStore struct {
	objectstore.Memory
	isAbsent, hangs atomic.Bool
}

func newTestStore() *testStore {
	s := &testStore{}
	s.Fault = func(objectstore.Operation, string) error {
		if s.isAbsent.Load() {
			return errors.New("connection refused")
		}
		return nil
	}
	return s
}

// Get is how every upload begins.
func (s *testStore) Get(ctx context.Context, name string) ([]byte, error) {
	if s.hangs.Load() {
		<-ctx.Done()
	}
	return s.Memory.Get(ctx, name)
}

func (s *testStore) newArchive() *Archive {
	return &Archive{Config: archive.Config{Store: s, Cluster: "test", Key: []byte("key")}, URL: "/archive", Interval: 80 * time.Millisecond}
}

func (s *testStore) readCatalog(t testing.TB) (*archive.Reader, *archive.Catalog) {
	t.Helper()
	reader, err := archive.OpenReader(t.Context(), s.newArchive().Config)
	if err != nil {
		t.Fatal(err)
	}
	catalog, err := reader.ReadCatalog(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if faults := catalog.Faults(); len(faults) > 0 {
		t.Fatalf("the archive has faults: %v", faults)
	}
	return reader, catalog
}

// listCommands returns the ids of the commands behind the first snapshot, up to the first gap.
func (s *testStore) listCommands(t testing.TB) (ids []string) {
	t.Helper()
	reader, catalog := s.readCatalog(t)
	timeline := catalog.Timelines[0]
	for group, log := range timeline.Logs {
		for archived, err := range reader.ReadLog(t.Context(), log, timeline.Snapshots[0].Groups[group].Index) {
			var entry core.Entry
			if err := errors.Join(err, codec.New().Decode(archived.Data, &entry)); err != nil {
				t.Fatal(err)
			}
			for _, item := range entry.Items {
				if item.Command != nil && !slices.Contains(ids, item.Command.Event.ID) {
					ids = append(ids, item.Command.Event.ID)
				}
			}
		}
	}
	return ids
}

// awaitArchived waits until a node says that all that is committed by now can be restored.
func (r *rig) awaitArchived(i int) {
	r.t.Helper()
	committed := make([]uint64, r.nodes[i].cfg.Groups)
	for _, n := range r.nodes {
		if n == nil {
			continue
		}
		for id, g := range n.replicas.All() {
			committed[id] = max(committed[id], g.CommitIndex())
		}
	}
	eventually(r.t, "the archive has caught up", func() bool {
		s := r.nodes[i].ReadArchive()
		isBehind := func(g connectors.ArchivedGroup) bool { return g.Index < committed[g.Group] }
		return s.Restorable && len(s.Groups) == len(committed) && !slices.ContainsFunc(s.Groups, isBehind)
	})
}

// awaitArchiveAlarm waits until a node is ready and has an alarm with a text, or with "" none about its archive.
func (r *rig) awaitArchiveAlarm(i int, text string) {
	r.t.Helper()
	eventually(r.t, "a ready node with the alarm: "+text, func() bool {
		s, err := r.nodes[i].Status(r.t.Context())
		isRaised := slices.ContainsFunc(s.Alarms, func(a connectors.Alarm) bool {
			return strings.HasPrefix(a.Code, "archive_") && strings.Contains(a.Code+": "+a.Message, text)
		})
		return err == nil && s.Ready && isRaised == (text != "")
	})
}

// note is an event that erases a name, unless it has a text.
type note struct{ Name, Text string }

func (n *note) Visit(v state.Visitor) {
	v.String("name", &n.Name)
	v.String("text", &n.Text)
}

func (n *note) Erases(key string) (string, bool) { return key, n.Text == "" }

type noteTaker struct{ in operators.In[note] }

func (n *noteTaker) Declare(d *operators.Declaration) {
	n.in = operators.On(d, "note", func(operators.Context, *note) error { return nil })
}

func planWithErasures(t testing.TB) *topology.Plan {
	t.Helper()
	plan, err := countertest.PlanWith(func(b *topology.Builder) {
		op := topology.Add(b, "noteTaker", &noteTaker{})
		topology.Source(b, countertest.Input, op.in, func(e *note) string { return e.Name })
	})
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

func (r *rig) submitNote(id string, n note) {
	r.t.Helper()
	e := operators.Event{Source: "test", ID: id, Type: "note", Time: state.TimeOf(time.Now()), Payload: state.Nested{Value: &n}}
	if reply, err := r.nodes[0].Submit(patient(r.t), e, false); err != nil || reply.Outcome != core.OutcomeApplied {
		r.t.Fatalf("Submit(%s) = %+v, %v; want it applied", id, reply, err)
	}
}

// Package releaselog replays logs recorded by releases and compares the digest of all
// rows after every entry. Outgoing records and lane messages are rows too.
//
// A build that writes other bytes at a released feature level would look damaged beside
// that release. So never redo a recording to make a test pass: put the change behind the
// next level.
//
// It is for tests. Start at [Replay]; record.sh records a release.
package releaselog

import (
	"compress/gzip"
	"embed"
	"encoding/gob"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/state/memstate"
	"anabranch.dev/topology"
)

//go:embed testdata
var recordings embed.FS

// slowRecordings names, by release, the recordings that the basic tier leaves to the tier ci.
var slowRecordings = map[string][]string{
	"0.4.0": {"absence", "backorders", "bad-day", "capture-databases", "chains", "containers", "epcis", "gate",
		"gate-steps", "import-marks", "imports", "inventory-steps", "marketing", "order-changes", "order-search",
		"regulars", "shop", "shop-coupons", "shop-credit", "shop-movements", "shop-segments", "shop-service", "trend"},
}

// step is one entry of one of a recording's logs.
type step struct {
	Log    int
	Setup  *setup // with a log's first entry
	Index  uint64
	Entry  []byte
	Digest uint32
}

// setup is a group's configuration, without the plan.
type setup struct {
	Group, Groups int
	GroupOf       []int // by shard
	Reserved      int
	Clock         core.Clock
	Lateness      state.Time
}

type replica struct {
	core  *core.Core
	store *memstate.Store
}

func newReplica(plan *topology.Plan, s *setup) (*replica, error) {
	store := memstate.New(core.Tables(plan), codec.New())
	c, err := core.New(core.Config{Plan: plan, Codec: codec.New(), Shards: len(s.GroupOf), Reserved: s.Reserved, Group: s.Group, Groups: s.Groups, Incarnation: 1,
		GroupOf: func(shard state.Shard) int { return s.GroupOf[shard] }, Clock: s.Clock, Lateness: s.Lateness, Fields: wire.ShownFields}, store)
	return &replica{c, store}, err
}

func (r *replica) applyStep(s *step) (digest uint32, out *core.Output, err error) {
	var e core.Entry
	if err := codec.New().Decode(s.Entry, &e); err != nil {
		// The simulator halts a group with an empty entry of a level that its build did not know, and
		// so could not lay out.
		level, _ := codec.DecodeLevel(s.Entry) // 0 if even that fails
		if uint64(level) <= r.core.Level() {
			return 0, nil, err
		}
		e = core.Entry{Level: uint64(level)}
	}
	out = r.core.Apply(s.Index, &e)
	r.store.Digests(func(_ uint64, shards []state.ShardDigest) {
		for _, shard := range shards {
			digest += uint32(shard.Digest.Lo)
		}
	})
	return digest, out, nil
}

// Replay applies what each release has recorded under a name, and fails at the first entry
// after which rows differ from the release's.
func Replay(t *testing.T, name string, plan *topology.Plan) {
	t.Helper()
	paths, err := fs.Glob(recordings, "testdata/*/"+name+".gz")
	if err != nil || len(paths) == 0 {
		t.Fatalf("recordings of %s = %v, %v; want some", name, paths, err)
	}
	for _, path := range paths {
		release := strings.Split(path, "/")[1]
		t.Run(name+"@"+release, func(t *testing.T) {
			if slices.Contains(slowRecordings[release], name) {
				tier.Require(t, tier.CI)
			}
			entries, err := replayFile(path, plan)
			if err != nil || entries == 0 {
				t.Fatalf("%s, after %d equal entries: %v", path, entries, err)
			}
			t.Logf("%s: equal after each of %d entries", path, entries)
		})
	}
}

// replayFile calls the observers after each entry.
func replayFile(path string, plan *topology.Plan, observers ...func(*core.Core, *core.Output)) (entries int, err error) {
	f, err := recordings.Open(path)
	if err != nil {
		return 0, err
	}
	defer f.Close() // only read
	z, err := gzip.NewReader(f)
	if err != nil {
		return 0, err
	}
	replicas := map[int]*replica{}
	for steps := gob.NewDecoder(z); ; entries++ {
		var s step
		if err = steps.Decode(&s); err == io.EOF {
			return entries, nil
		}
		if err == nil && s.Setup != nil {
			replicas[s.Log], err = newReplica(plan, s.Setup)
		}
		if err != nil {
			return entries, err
		}
		digest, out, err := replicas[s.Log].applyStep(&s)
		if err != nil {
			return entries, fmt.Errorf("log %d, entry %d: %w", s.Log, s.Index, err)
		}
		if digest != s.Digest {
			return entries, fmt.Errorf("log %d, entry %d: rows differ from the release's at feature level %d: put the change behind the next level\n%s",
				s.Log, s.Index, out.Level, describeStep(&s, out))
		}
		for _, observe := range observers {
			observe(replicas[s.Log].core, out)
		}
	}
}

// describeStep shows the printable text of an entry and the records this build made of it.
func describeStep(s *step, out *core.Output) string {
	words := strings.FieldsFunc(string(s.Entry), func(r rune) bool { return r <= ' ' || r > '~' })
	text := fmt.Sprintf("entry: %.600s", strings.Join(words, " "))
	for _, r := range out.Records {
		text += fmt.Sprintf("\n%s: %.600s", r.Type, fmt.Sprintf("%+v", r.Payload.Value))
	}
	return text
}

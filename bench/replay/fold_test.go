package replay

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/retailwire"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/leader"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/state/memstate"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail"
	"anabranch.dev/topology/retail/stores"
)

const foldShards = 4

// foldRun takes one partition through decoder, leaders and core, and cuts it at random.
type foldRun struct {
	t       *testing.T
	cuts    *rand.Rand
	store   *memstate.Store
	core    *core.Core
	records []connectors.RawRecord
	now     state.Time
}

func newFoldRun(t *testing.T, plan *topology.Plan, seed uint64) *foldRun {
	r := &foldRun{t: t, cuts: rand.New(rand.NewPCG(seed, 0)), store: memstate.New(core.Tables(plan), codec.New()), now: 20_000 * state.Day}
	var err error
	r.core, err = core.New(core.Config{Plan: plan, Codec: codec.New(), Shards: foldShards, Groups: 1, Incarnation: 1, Clock: core.ClockWall,
		GroupOf: func(state.Shard) int { return 0 }}, r.store)
	if err != nil {
		t.Fatal(err)
	}
	r.core.Apply(1, &core.Entry{Level: core.FirstLevel, Time: r.now, Items: []core.Item{
		{Control: &core.Control{Kind: core.ControlRaise, Level: core.Level}},
		{Control: &core.Control{Kind: core.ControlOpen, Partition: new(partitionOf(retail.TopicRFID))}}}})
	for antenna := range 3 {
		r.addRecord(fmt.Sprintf(`{"id":"%[1]d","source":"s","type":"reader","time":"%[2]s","reader":"r","antenna":%[1]d,"location":"S","zone":"z%[1]d","role":"shelf"}`, antenna, r.now))
	}
	return r
}

func (r *foldRun) addRecord(value string) {
	r.records = append(r.records, connectors.RawRecord{Offset: int64(len(r.records)), Key: []byte("r"), Value: []byte(value), Time: r.now})
}

// applyRecords lets one leader after the other apply a few entries. Each may begin before the end
// of what is applied, and loses what it has fetched beyond.
func (r *foldRun) applyRecords() {
	decoder := wire.NewKeylessDecoder(retailwire.Formats()...)
	p, end := partitionOf(retail.TopicRFID), int64(len(r.records))
	id := connectors.PartitionID{Topic: p.Topic, TopicID: p.TopicID}
	for r.core.Partitions()[0].Next < end {
		l := leader.New(leader.Config{Clock: core.ClockWall, Codec: codec.New(), Slots: 1, Shards: foldShards,
			Limits: leader.Limits{EntryBytes: 1 + r.cuts.IntN(4000)}}, leader.ReadStart(r.core))
		from := max(0, r.core.Partitions()[0].Next-r.cuts.Int64N(3))
		l.Intake.OpenAll()
		l.Intake.AddSource(p, id, from, false)
		l.Intake.TakeActions(r.now)
		for from < end {
			to := from + 1 + r.cuts.Int64N(end-from)
			l.Intake.AddBatch(leader.DecodeFetch(decoder, p.Topic, &connectors.Fetch{Partition: id, From: from, Position: to, Stable: end, Records: r.records[from:to]}), r.now)
			from = to
		}
		for range 1 + r.cuts.IntN(4) {
			if e := l.Proposer.NextEntry(r.now); e != nil {
				if out := r.core.Apply(r.store.Applied()+1, e); out.Halt != nil {
					r.t.Fatal(out.Halt)
				}
			}
		}
	}
}

// listRows returns the rows of readers, buckets and tags, but for the work that sweeps have earned.
func (r *foldRun) listRows() (rows []string) {
	for shard := range state.Shard(foldShards) {
		err := r.store.View().Rows(shard, func(id state.CellID, table *state.Table, row string, v state.Visitable) bool {
			if slices.Contains([]string{stores.StageReader, stores.StageBucket, stores.StageTag}, table.Stage) && table.Name != "sweep" {
				rows = append(rows, fmt.Sprintf("%s/%s %s %q %+v", table.Stage, table.Name, id.Key, row, v))
			}
			return true
		})
		if err != nil {
			r.t.Fatal(err)
		}
	}
	return rows
}

// drawReads moves some tags and returns an epoch's reads, with misses, repeats and cross reads.
// Zone 3 is outside.
func drawReads(random *rand.Rand, zones []int, at state.Time) (reads []string) {
	for tag := range zones {
		if random.IntN(15) == 0 {
			zones[tag] = random.IntN(4)
		}
		for range random.IntN(4) {
			antenna, rssi := zones[tag], -45-random.IntN(15)
			if random.IntN(5) == 0 {
				antenna, rssi = random.IntN(3), rssi-10
			}
			if zones[tag] < 3 {
				reads = append(reads, fmt.Sprintf(`{"epc":"3034257BF7194E40000000%02X","antenna":%d,"rssi_dbm":%d,"time":"%s"}`, tag, antenna, rssi, at))
			}
		}
	}
	random.Shuffle(len(reads), func(i, j int) { reads[i], reads[j] = reads[j], reads[i] })
	return reads
}

func TestReadsGiveOneStateHoweverTheyAreCut(t *testing.T) {
	const reports = 20
	plan := retailPlan(t)
	for seed := range uint64(20) {
		whole, cut := newFoldRun(t, plan, 2*seed), newFoldRun(t, plan, 2*seed+1)
		random, zones, sent := rand.New(rand.NewPCG(seed, 1)), make([]int, 10), int64(len(whole.records))
		for report := range reports {
			var reads []string
			for range 1 + report%3 { // epochs in it
				whole.now, cut.now = whole.now+state.Second, cut.now+state.Second
				reads = append(reads, drawReads(random, zones, whole.now)...)
			}
			reads = slices.Insert(reads, random.IntN(len(reads)+1), `{"epc":"bad tag?"}`, `{"isHeartBeat":true}`)
			sent += int64(len(reads))
			whole.addRecord(`{"reads":[` + strings.Join(reads, ",") + `]}`)
			for part := range slices.Chunk(reads, 1+random.IntN(8)) {
				cut.addRecord(strings.Join(part, "\n"))
			}
			whole.applyRecords()
			cut.applyRecords()
			if want, got := whole.listRows(), cut.listRows(); !slices.Equal(got, want) || len(want) == 0 {
				t.Fatalf("seed %d, report %d: only if cut:\n%s\nonly if whole:\n%s", seed, report, subtractRows(got, want), subtractRows(want, got))
			}
		}
		for _, r := range []*foldRun{whole, cut} {
			r.core.VisitCounters(func(_ string, applied, duplicates, dead, ignored int64) {
				if events := r.core.Partitions()[0].Events; events != sent || applied+duplicates+dead+ignored != sent || dead != reports || ignored != reports {
					t.Errorf("seed %d: %d sent, %d events: %d applied, %d duplicates, %d dead letters, %d ignored", seed, sent, events, applied, duplicates, dead, ignored)
				}
			})
		}
	}
}

func subtractRows(a, b []string) string {
	return strings.Join(slices.DeleteFunc(slices.Clone(a), func(row string) bool { return slices.Contains(b, row) }), "\n")
}

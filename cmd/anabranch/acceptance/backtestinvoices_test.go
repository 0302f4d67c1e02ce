package acceptance

import (
	"log/slog"
	"path/filepath"
	"testing"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/retailwire"
	"anabranch.dev/engine/archive"
	"anabranch.dev/engine/archive/backtest"
	"anabranch.dev/engine/archive/restore"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/app/retailbacktest"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/topology/retail"
)

// archivedReplay is a dev under the replay clock, with an archive.
type archivedReplay struct {
	*process.Dev
	t    *testing.T
	data string
}

func startArchivedReplay(t *testing.T) *archivedReplay {
	t.Helper()
	data := filepath.Join(t.TempDir(), "data")
	return &archivedReplay{process.StartDev(t, "--clock", "replay", "--no-sample", "--quiet", "--data", data, "--archive"), t, data}
}

func (r *archivedReplay) openArchive(b *retailbacktest.Backtest) (backtest.Source, error) {
	key, err := wire.LoadKey(filepath.Join(r.data, "pseudonym.key"))
	if err != nil {
		return nil, err
	}
	var stored assembly.ArchiveConfig
	stored.Store.URL = filepath.Join(r.data, "archive")
	cfg, err := stored.Open("dev", key)
	if err != nil {
		return nil, err
	}
	w := &restore.Workspace{Dir: r.t.TempDir()}
	w.Reader, err = archive.OpenReader(r.t.Context(), cfg)
	if err != nil {
		return nil, err
	}
	w.Catalog, err = w.Reader.ReadCatalog(r.t.Context())
	if err != nil {
		return nil, err
	}
	w.Node, err = assembly.NodeConfig(assembly.Config{Dir: w.Dir, Key: key, Plan: b.Plan, Formats: retailwire.Formats(), Log: slog.New(slog.DiscardHandler)})
	return w.BacktestSource(), err
}

// With the policy unchanged, a trial repeats each record that the cluster has published about an order, byte for byte.
func TestBacktestOfInvoices(t *testing.T) {
	tier.Require(t, tier.Full) // replays the year three times
	path, facts := invoiceRows(t)
	r := startArchivedReplay(t)
	if code, out := replayUCI(t, r.Dev, path); code != 0 {
		t.Fatalf("replay = %d: %s", code, out)
	}
	published := newDecisions(t)
	published.tail(r.Kafka).toEnd()
	if n := published.out.Orders(); n != facts.Orders {
		t.Fatalf("orders decided on the topic = %d; want %d", n, facts.Orders)
	}
	interrupt(t, r.Dev)

	same := &event.PolicyPublished{Name: policy.NameAllocation, Allocation: policy.Default(policy.NameAllocation).Allocation}
	b, err := retailbacktest.New(retailbacktest.Question{Variants: []retailbacktest.Variant{{Name: "same", Policy: same}}})
	if err != nil {
		t.Fatal(err)
	}
	encoder, err := wire.NewEncoder(wire.EncoderConfig{Cluster: "dev", Topics: retail.DefaultTopics()})
	if err != nil {
		t.Fatal(err)
	}
	b.Observers = append(b.Observers, backtest.Observer{Step: func(s *backtest.Step) error {
		for _, record := range s.Trials[0].Records {
			if record.Topic == retail.TopicAllocations {
				published.strikeRecord(encoder, *record)
			}
		}
		return nil
	}})
	source, err := r.openArchive(b)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := b.Run(t.Context(), source); err != nil {
		t.Fatal(err)
	}
	t.Logf("%d records were published", len(published.list))
	if len(published.records) > 0 {
		t.Errorf("the trial lacks %d published records", len(published.records))
	}
	for _, use := range b.Rules.Report(0).Uses {
		if use.Count > 0 {
			t.Errorf("the rule %s was used %d times; want 0", use.Name, use.Count)
		}
	}
}

// strikeRecord removes a trial's record from those that were published. Its policy is the first version after the built-in one.
func (d *decisions) strikeRecord(encoder *wire.Encoder, r operators.Record) {
	if decided, ok := r.Payload.Value.(*event.AllocationDecided); ok {
		earlier := *decided
		earlier.Policy.Version--
		r.Payload.Value = &earlier
	}
	got, err := encoder.Value(&r)
	if err != nil || string(got) != d.records[r.ID] {
		d.t.Fatalf("the trial has %s, %v\nwant %s", got, err, d.records[r.ID])
	}
	delete(d.records, r.ID)
}

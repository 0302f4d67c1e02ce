package node

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/testing/countertest"
)

// Three groups read three partitions after an outage. Each record adds the next number to one
// sum, so the sums show the order.
func TestBacklogIsReadInOrderByAllGroups(t *testing.T) {
	t.Parallel()
	r := startRig(t, func(_ int, cfg *Config) { cfg.Groups = 3 })
	for i := range r.nodes {
		r.stop(i)
	}
	client, err := kgo.NewClient(kgo.SeedBrokers(r.broker.Addr()), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	const records = 60
	var want []string
	for n := 1; n <= records; n++ {
		record := &kgo.Record{Topic: "t.numbers", Partition: int32(n % partitions), Value: countertest.Line(fmt.Sprint(n), "a", int64(n)),
			Timestamp: time.Now().Add(time.Duration(n-records) * time.Minute)}
		if n%7 == 0 { // a wrong clock, which the event time must not mend
			record.Timestamp, record.Value = record.Timestamp.AddDate(n-30, 0, 0), []byte("unreadable")
		} else {
			want = append(want, fmt.Sprint("a=", n*(n+1)/2-7*(n/7)*(n/7+1)/2))
		}
		if err := client.ProduceSync(patient(t), record).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
	r.startAll()
	if got := consume(t, r.broker.Addr(), "t.totals", len(want)); !slices.Equal(got, want) {
		t.Errorf("sums = %v; want %v", got, want)
	}
}

// mutedFetcher never assigns partition 0 while it is muted, as if its broker did not answer.
type mutedFetcher struct {
	connectors.Fetcher
	muted *atomic.Bool
}

func (f mutedFetcher) Assign(p connectors.PartitionID, offset int64) {
	if p.Partition != 0 || !f.muted.Load() {
		f.Fetcher.Assign(p, offset)
	}
}

func TestSilentPartitionHoldsOthersBackBriefly(t *testing.T) {
	t.Parallel()
	var muted atomic.Bool
	r := startRig(t, func(_ int, cfg *Config) {
		cfg.Groups = 2
		cfg.Plan.Input("added").AfterBacklog = true
		connect := cfg.NewFetcher
		cfg.NewFetcher = func() (connectors.Fetcher, error) {
			f, err := connect()
			return mutedFetcher{f, &muted}, err
		}
	})
	for i := range r.nodes {
		r.stop(i)
	}
	muted.Store(true)
	produce(t, r.broker.Addr(), countertest.Line("0", "unread", 1), countertest.Line("1", "a", 1), countertest.Line("2", "a", 1))
	r.startAll()
	members := func() []connectors.NodeStatus {
		list, _ := r.nodes[0].Nodes(patient(t)) // none while the node starts
		return list
	}
	eventually(t, "the status to show the backlog", func() bool {
		return slices.ContainsFunc(members(), func(n connectors.NodeStatus) bool {
			return slices.ContainsFunc(n.Groups, func(g connectors.GroupStatus) bool { return g.CatchUp != nil && g.CatchUp.Records > 0 })
		})
	})
	refusals := make(chan error)
	for i := range r.nodes { // at least two of them forward it
		go func() {
			_, err := r.nodes[i].Submit(patient(t), countertest.Event(fmt.Sprint("api-", i), "a", 1), true)
			refusals <- err
		}()
	}
	for range r.nodes {
		if err := <-refusals; !errors.Is(err, connectors.ErrUnavailable) || !strings.Contains(err.Error(), "catching up") {
			t.Errorf("Submit = %v; want a refusal for the backlog", err)
		}
	}
	r.expect("a", 2)
	eventually(t, "an alarm", func() bool {
		return slices.ContainsFunc(members(), func(n connectors.NodeStatus) bool {
			return len(n.Alarms) == 1 && n.Alarms[0].Code == "input_stalled" && strings.Contains(n.Alarms[0].Message, "t.numbers partition 0")
		})
	})
	r.submit(0, "later", "a")
	r.expect("a", 3)
}

package kafka

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka/embedded"
)

func TestReadSinceWaitsForOpenTransaction(t *testing.T) {
	eachBroker(t, func(t *testing.T, b *testBroker) {
		out := b.topic("out", 1)[0]
		b.put(out, "before")
		open := b.transaction(out, out.Topic+"-killed", "aborted")
		b.put(out, "behind")
		var got []string
		err := ReadSince(b.ctx, b.config(), []string{out.Topic, out.Topic + "-missing"}, 0, func(_ connectors.PartitionID, r *connectors.RawRecord) error {
			if len(got) == 0 {
				b.put(out, "after the call")
				b.end(open, kgo.TryAbort)
			}
			got = append(got, string(r.Value))
			return nil
		})
		if want := []string{"before", "behind"}; err != nil || !slices.Equal(got, want) {
			t.Errorf("ReadSince() = %q, %v; want %q", got, err, want)
		}
	})
}

func TestReadSinceNamesTransactionThatNeverEnds(t *testing.T) {
	b := newEmbedded(t, embedded.Config{})
	out := b.topic("out", 1)[0]
	b.put(out, "before")
	b.transaction(out, "hanging", "undecided")
	cfg := b.config()
	cfg.TransactionTimeout = 100 * time.Millisecond
	err := ReadSince(b.ctx, cfg, []string{out.Topic}, 0, func(connectors.PartitionID, *connectors.RawRecord) error { return nil })
	if err == nil || !strings.Contains(err.Error(), "transaction at offset 1 is still open") {
		t.Errorf("ReadSince() = %v; want the transaction named", err)
	}
}

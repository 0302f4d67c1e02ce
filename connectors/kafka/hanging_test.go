package kafka

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/testing/apachekafka"
	"anabranch.dev/internal/testing/tier"
)

// The progress partition loses the marker of a transaction of another cluster, which is gone.
func TestHangingTransactionOfAnotherClusterIsRepaired(t *testing.T) {
	tier.Require(t, tier.Full) // restarts a broker of its own
	t.Parallel()
	b := onApache(t, apachekafka.Run(t, apachekafka.Config{Properties: map[string]string{"broker.session.timeout.ms": "1500"}}))
	out := b.topic("out", 1)[0]
	ours, other := b.sink(b.of("A")), b.sink(b.of("B"))
	from := b.open(ours, 0).Offset
	b.open(other, 0)
	if _, err := b.send(other, 0, out, 1, "b"); err != nil {
		t.Fatal(err)
	}
	b.open(other, 0) // returns when the coordinator holds the transaction for complete
	other.Close()
	cutLastMarker(b, ours.progressTopic())

	_, err := ours.Open(b.ctx, from)
	for !errors.Is(err, connectors.ErrProgressLost) { // the coordinator may still be loading
		if err == nil || b.ctx.Err() != nil {
			t.Fatalf("Open() = %v; want lost progress", err)
		}
		_, err = ours.Open(b.ctx, from)
	}
	if from, _, err = ours.Repair(b.ctx, from, nil, 0); err != nil {
		t.Fatal(err)
	}
	if _, err := b.send(ours, 0, out, 2, "a"); err != nil {
		t.Fatal(err)
	}
	if p := b.open(b.sink(ours.cfg), from); p.Through[7] != 2 {
		t.Errorf("progress after the repair = %v; want 2", p.Through)
	}
}

// cutLastMarker restarts the broker without the marker at the end of a topic's first partition.
func cutLastMarker(b *testBroker, topic string) {
	b.tb.Helper()
	const markerBytes = 78
	segment := filepath.Join(b.apache.Dir(), "broker-1", topic+"-0", "00000000000000000000.log")
	if err := b.apache.Kill(1); err != nil {
		b.tb.Fatal(err)
	}
	info, err := os.Stat(segment)
	if err != nil {
		b.tb.Fatal(err)
	}
	if err := errors.Join(os.Truncate(segment, info.Size()-markerBytes), b.apache.Restart(b.ctx, 1)); err != nil {
		b.tb.Fatal(err)
	}
}

func TestOngoingTransactionDoesNotHang(t *testing.T) {
	eachBroker(t, testOngoingTransactionDoesNotHang)
}

func testOngoingTransactionDoesNotHang(t *testing.T, b *testBroker) {
	id := b.topic("progress", 1)[0]
	producer := b.transaction(id, b.prefix+"-other", "x")
	open, err := listOpenTransactions(b.ctx, b.admin(), id)
	if err != nil || len(open) != 1 {
		t.Fatalf("open transactions = %v, %v; want one", open, err)
	}
	if hanging, err := findHanging(b.ctx, b.admin(), id); err != nil || len(hanging) != 0 {
		t.Errorf("findHanging() = %v, %v; want none", hanging, err)
	}
	b.end(producer, kgo.TryCommit)
}

func TestDeniedAbortNamesTheCommand(t *testing.T) {
	b, cfg := startWithACLs(t, nil, allowPrefix(kmsg.ACLOperationDescribe, kmsg.ACLResourceTypeTopic, "out"))
	err := writeAbortMarker(b.ctx, b.fetcherOf(cfg).adm, kadm.DescribedProducer{Topic: "out", ProducerID: 5, CurrentTxnStartOffset: 17})
	var refused *connectors.RefusedError
	if want := "abort --topic out --partition 0 --start-offset 17"; !errors.As(err, &refused) || !strings.HasSuffix(refused.Remedy, want) {
		t.Errorf("writeAbortMarker() = %v; want a refusal whose remedy ends in %q", err, want)
	}
}

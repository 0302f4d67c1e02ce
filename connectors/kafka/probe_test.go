package kafka

import (
	"context"
	"errors"
	"net"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
)

func TestProbeTellsBrokersApart(t *testing.T) {
	cluster, b := startFake(t, kfake.NumBrokers(3))
	cfg := b.config()
	cfg.dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		if address == cluster.ListenAddrs()[1] {
			return nil, &net.OpError{Op: "dial", Err: errors.New("no route to host")}
		}
		return new(net.Dialer).DialContext(ctx, network, address)
	}
	probe, err := NewProbe(cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer probe.Close()
	ids, err := probe.ListBrokers(t.Context())
	if slices.Sort(ids); err != nil || !slices.Equal(ids, []int32{0, 1, 2}) {
		t.Fatalf("ListBrokers = %v, %v; want 0, 1, 2", ids, err)
	}
	for _, id := range ids {
		if err := probe.PingBroker(t.Context(), id); (err != nil) != (id == 1) {
			t.Errorf("PingBroker(%d) = %v; want an error only for broker 1", id, err)
		}
	}
}

package kafka

import (
	"context"
	"errors"
	"net"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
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

// An older broker would reject the topic ids. The tests on separate hosts check their effect on Apache Kafka.
func TestPingPadsResponseOnlyIfBrokerTakesTopicIDs(t *testing.T) {
	for name, c := range map[string]struct {
		versions *kversion.Versions
		want     int64
	}{
		"3.1": {kversion.V3_1_0(), paddingTopics},
		"2.8": {kversion.V2_8_0(), 0},
	} {
		t.Run(name, func(t *testing.T) {
			cluster, b := startFake(t, kfake.MaxVersions(c.versions))
			var topics atomic.Int64
			cluster.ControlKey(kmsg.Metadata.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
				topics.Add(int64(len(request.(*kmsg.MetadataRequest).Topics)))
				return nil, nil, false
			})
			probe, err := NewProbe(b.config())
			if err != nil {
				t.Fatal(err)
			}
			defer probe.Close()
			for range 2 { // the first ping learns the broker's version
				if err := probe.PingBroker(t.Context(), 0); err != nil {
					t.Fatal(err)
				}
			}
			if got := topics.Load(); got != c.want {
				t.Errorf("the pings ask for %d topics; want %d", got, c.want)
			}
		})
	}
}

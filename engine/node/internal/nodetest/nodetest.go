// Package nodetest gives the tests of a node's parts the two things that nearly every part holds: a configuration and
// a data directory. It opens no port and no replica, and starts no goroutine. Tests of whole nodes are in package node.
//
// Start at [NewConfig].
package nodetest

import (
	"errors"
	"log/slog"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/engine/node/internal/datadir"
	"anabranch.dev/internal/testing/countertest"
	"anabranch.dev/state/codec"
)

// NewConfig returns a valid configuration of the node n1, with its defaults and a new directory. It runs
// the plan of package countertest, reads no inputs, and can open neither a store nor a sink.
func NewConfig(t testing.TB) *config.Config {
	t.Helper()
	plan, err := countertest.Plan()
	if err != nil {
		t.Fatal(err)
	}
	topics := map[string]string{}
	for _, topic := range plan.Topics {
		topics[topic.Alias] = "t." + topic.Alias
	}
	words := countertest.Codec{Topics: map[string]string{"dead-letters": "t.dead-letters"}}
	for alias, name := range topics {
		words.Topics[alias] = name
	}
	cfg := config.Config{
		ID: "n1", Dir: t.TempDir(), Cluster: "test", Version: "test", Peer: "127.0.0.1:0", Shards: 16, HotMemory: 1 << 20, Fingerprint: "f1",
		Plan: plan, Topics: topics, Codec: codec.New(),
		OpenStore: func(config.StoreOptions) (group.Store, error) { return nil, errors.ErrUnsupported },
		NewSink:   func(config.SinkOptions) (connectors.Sink, error) { return nil, errors.ErrUnsupported },
		Decoder:   words, Encoder: words, Log: slog.New(slog.DiscardHandler),
	}.WithDefaults()
	return &cfg
}

// OpenEmpty opens the directory of a node that knows no cluster, until the test ends.
func OpenEmpty(t testing.TB, cfg *config.Config) *datadir.Directory {
	t.Helper()
	dir, err := datadir.Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := dir.Close(); err != nil {
			t.Error(err)
		}
	})
	return dir
}

// OpenMember opens the directory of a founder of the cluster C, whose members are n1, n2 and n3.
func OpenMember(t testing.TB, cfg *config.Config) *datadir.Directory {
	t.Helper()
	dir := OpenEmpty(t, cfg)
	err := dir.UpdateIdentity(func(id *datadir.Identity) error {
		id.ClusterID, id.Members = "C", []datadir.Member{{ID: "n1"}, {ID: "n2"}, {ID: "n3"}}
		id.MarkFormed(cfg.Groups)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

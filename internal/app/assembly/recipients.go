package assembly

import (
	"sync/atomic"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/engine/node"
	"anabranch.dev/internal/lib/feature"
)

// newEncoders returns two encoders, because the live feed must not show recipients.
func (cfg *Config) newEncoders(pseudonyms *wire.Pseudonymiser) (forAPI, forKafka *wire.Encoder, err error) {
	settings := wire.EncoderConfig{Cluster: cfg.Cluster, Topics: cfg.Topics, Program: cfg.Version, Privacy: pseudonyms}
	forAPI, err = wire.NewEncoder(settings)
	if err != nil {
		return nil, nil, err
	}
	settings.RecipientTypes = cfg.RecipientTypes
	forKafka, err = wire.NewEncoder(settings)
	return forAPI, forKafka, err
}

// recipientGate keeps encrypted values out of events until every group can store them. A group at a lower feature
// level would accept the event, but drop the value.
type recipientGate struct {
	node    func() *node.Node // returns nil until the node is open
	wasOpen atomic.Bool       // the level that a node reads falls while one of its replicas catches up
}

func (g *recipientGate) isOpen() bool {
	if g.wasOpen.Load() {
		return true
	}
	n := g.node()
	if n == nil || max(n.ReadLevel(), node.LevelsOf(n).ReadFounding()) < feature.Recipients {
		return false
	}
	g.wasOpen.Store(true)
	return true
}

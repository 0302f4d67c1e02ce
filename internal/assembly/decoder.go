package assembly

import (
	"cmp"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/mapping"
	"anabranch.dev/connectors/registry"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/engine/node"
)

// configureDecoder teaches a new decoder the plan's types and the node's limits.
func (c Config) configureDecoder(decoder *wire.Decoder) error {
	decoder.LimitRecordBytes(cmp.Or(c.MaxRecord, wire.MaxRecordBytes))
	if c.Clock == node.ClockReplay {
		decoder.UseReplayClock()
	}
	err := decoder.AddInputs(c.Plan)
	for _, t := range c.Types {
		err = cmp.Or(err, decoder.AddType(t))
	}
	return err
}

// newRegistry returns nil if no schema registry is configured.
func (c Config) newRegistry() (*registry.Registry, error) {
	if c.Registry == nil {
		return nil, nil
	}
	return registry.New(*c.Registry)
}

// NewTrialDecoder decodes a topic as a node would, but with a dummy key for pseudonyms. It needs cfg.Plan.
func NewTrialDecoder(cfg Config, t connectors.Topic) (connectors.Decoder, error) {
	events := wire.NewKeylessDecoder()
	if err := cfg.configureDecoder(events); err != nil || t.Mapping == "" {
		return events, err
	}
	schemas, err := cfg.newRegistry()
	if err != nil {
		return nil, err
	}
	return mapping.New(t, events, schemas)
}

package assembly

import (
	"cmp"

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
	return cmp.Or(err, decoder.CheckFormats())
}

// newRegistry returns nil if no schema registry is configured.
func (c Config) newRegistry() (*registry.Registry, error) {
	if c.Registry == nil {
		return nil, nil
	}
	return registry.New(*c.Registry)
}

// Package nodeconfig says how the nodes of a program are configured. A [Blueprint] is the part that is
// compiled into the program, and a [File] the part that whoever runs the node has written.
//
// Every command that runs a node, edits a stopped one or decodes records in its place gets its
// configuration here, so all of them agree. The package has no commands, and runs nothing.
//
// Start at [Blueprint] and [Load].
package nodeconfig

import (
	"net/http"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/topology"
)

// Blueprint is what a program gives to each of its nodes. Plan is required.
type Blueprint struct {
	Version string
	// Plan builds the topology. It is called for each node, because nodes share no operators.
	Plan func() (*topology.Plan, error)
	// Formats are the records of other products that a node reads.
	Formats []wire.Format
	// Features are the routes that a node's API has beyond those of any plan.
	Features []httpapi.Feature
	// Configure, unless nil, has the last word on a node's configuration.
	Configure func(cfg *assembly.Config)
}

// Complete adds the program's part to the configuration of a node that runs plan.
func (b Blueprint) Complete(cfg *assembly.Config, plan *topology.Plan) {
	cfg.Plan, cfg.Version, cfg.Formats = plan, b.Version, b.Formats
	if b.Configure != nil {
		b.Configure(cfg)
	}
}

// NewHandler returns the HTTP API of a node. It fills in what cfg needs of the node and of the
// program, and leaves tokens, hosts and limits to the caller.
func (b Blueprint) NewHandler(n *assembly.Node, cfg httpapi.Config) (http.Handler, error) {
	cfg.Version, cfg.Features = b.Version, b.Features
	cfg.Cluster, cfg.Plan, cfg.Decoder, cfg.Encoder = n, n.Plan, n.Decoder, n.Encoder
	cfg.OpenRecipient = n.OpenRecipient
	cfg.Metrics, cfg.CountUnknownParameter = n.Metrics.Handler(), n.Metrics.CountUnknownParameter
	handler, err := httpapi.New(cfg)
	if err != nil {
		return nil, err
	}
	return n.Metrics.InstrumentRequests(handler), nil
}

// Package userplan is what the public entry points, engine/program and engine/app, share: it makes a
// command line of a user's plan, and decides which fields of the user's events are kept.
//
// The entry points differ only in the routes and formats that they pass in. This package names none,
// so it links no retail, and it starts nothing.
//
// Start at [Program].
package userplan

import (
	"cmp"
	"errors"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/app/cli"
	"anabranch.dev/topology"
)

// ErrNoPlan refuses a configuration without a plan.
var ErrNoPlan = errors.New("app: no topology; set the Plan field")

// Program describes a user's program. The entry points document its first four fields.
type Program struct {
	Name    string
	Version string
	Plan    func() (*topology.Plan, error)
	Codes   []string

	Formats  []wire.Format     // as in [cli.Program]
	Features []httpapi.Feature // as in [cli.Program]
}

// NewCLI returns the program's command line.
func (p Program) NewCLI() *cli.Program {
	commandLine := &cli.Program{
		Name:          p.Name,
		Version:       cmp.Or(p.Version, cli.ModuleVersion()),
		Short:         "Run and administer clusters of " + p.Name,
		Example:       "  anabranch dev",
		Plan:          p.BuildPlan,
		Formats:       p.Formats,
		Features:      p.Features,
		ConfigureNode: p.ConfigureNode,
	}
	commandLine.Commands = append(commandLine.Commands, cli.NewQuery(commandLine))
	return commandLine
}

// BuildPlan builds the plan, and refuses one whose generated code is out of date.
func (p Program) BuildPlan() (*topology.Plan, error) {
	if p.Plan == nil {
		return nil, ErrNoPlan
	}
	plan, err := p.Plan()
	if err != nil {
		return nil, err
	}
	return plan, plan.CheckGenerated()
}

// KeepsAllFields reports whether the user's events are stored as they are sent.
func (p Program) KeepsAllFields() bool { return p.Codes == nil }

// ConfigureNode has a node decode the events of cfg.Plan, and warns of the fields that it will drop.
func (p Program) ConfigureNode(cfg *assembly.Config) {
	cfg.Types = ListInputTypes(cfg.Plan, p.Codes, p.KeepsAllFields())
	WarnOfDroppedFields(cfg.Log, cfg.Types)
}

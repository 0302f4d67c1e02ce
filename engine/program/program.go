// Package program turns a topology of your own into a complete program, with dev, serve, cluster, snapshot
// and the other commands for operating it. Its nodes have the same replicated log, state and Kafka
// connectors as the retail topology.
//
// Input is JSON in Anabranch's envelope. The API serves events, the plan's own queries and lists, and
// administration. The package links none of the routes and input formats of retail: for a plan that holds
// shipped operators or takes their formats, use engine/app, which can also embed a node.
//
// Start at [Main]. docs/example is a complete topology, and package programtest runs one in a test.
package program

import (
	"context"
	"io"

	"anabranch.dev/internal/app/cli"
	"anabranch.dev/internal/app/userplan"
	"anabranch.dev/topology"
)

// Config describes a program. Name and Plan are required.
type Config struct {
	Name    string // of the executable, for help and errors
	Version string // default: the version that Go has recorded, else "dev"
	// Plan builds the topology. It is called for each node of the process.
	Plan func() (*topology.Plan, error)
	// Codes, unless nil, turns on the privacy rules of the shipped events and names the
	// string fields to keep nevertheless. Without it, all fields are kept as sent.
	// A struct that is marked with operators.Input follows its tags either way.
	Codes []string
}

// Main runs the command in the process's arguments and exits. It handles SIGINT and
// SIGTERM, and sets the umask so that only the owner can read new files.
//
//	func main() {
//		program.Main(program.Config{Name: "depots", Plan: example.Plan})
//	}
func Main(cfg Config) { cfg.newCLI().Main() }

// Execute runs one command and returns its exit code. Unlike [Main] it leaves signals
// and the umask alone. dev and serve tune the Go runtime and run until ctx ends.
func (c Config) Execute(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	return c.newCLI().Execute(ctx, args, stdout, stderr)
}

func (c Config) newCLI() *cli.Program {
	return userplan.Program{Name: c.Name, Version: c.Version, Plan: c.Plan, Codes: c.Codes}.NewCLI()
}

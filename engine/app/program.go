package app

import (
	"context"
	"io"

	"anabranch.dev/connectors/httpapi/retailapi"
	"anabranch.dev/connectors/wire/retailwire"
	"anabranch.dev/internal/app/cli"
	"anabranch.dev/internal/app/userplan"
	"anabranch.dev/topology"
)

// Program is the command line of a topology. It has the commands of anabranch that do
// not depend on retail, such as dev, serve, cluster, event and tail, and query for the plan's
// own queries. Name and Plan are required.
type Program struct {
	Name    string // of the executable, for help and errors
	Version string // default: the version that Go has recorded, else "dev"
	// Plan builds the topology. It is called for each node of the process.
	Plan func() (*topology.Plan, error)
	// Codes, unless nil, turns on the privacy rules of the retail topology and names the
	// string fields to keep nevertheless; see [Config]. Without it, all fields are kept as sent.
	// A struct that is marked with operators.Input follows its tags either way.
	Codes []string
}

// Main runs the command in the process's arguments and exits. It handles SIGINT and
// SIGTERM, and sets the umask so that only the owner can read new files.
//
//	func main() {
//		app.Main(app.Program{Name: "depots", Plan: example.Plan})
//	}
func Main(p Program) { p.newCLI().Main() }

// Execute runs one command and returns its exit code. Unlike [Main] it leaves signals
// and the umask alone. dev and serve tune the Go runtime and run until ctx ends.
func (p Program) Execute(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	return p.newCLI().Execute(ctx, args, stdout, stderr)
}

func (p Program) newCLI() *cli.Program {
	return userplan.Program{
		Name: p.Name, Version: p.Version, Plan: p.Plan, Codes: p.Codes,
		Formats: retailwire.Formats(), Features: retailapi.Features(),
	}.NewCLI()
}

package cli

import (
	"cmp"
	"context"
	"io"
	"os"
	"os/signal"
	"runtime/debug"
	"syscall"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/app/cli/archivecmd"
	"anabranch.dev/internal/app/cli/clustercmd"
	"anabranch.dev/internal/app/cli/eventcmd"
	"anabranch.dev/internal/app/cli/nodeconfig"
	"anabranch.dev/internal/app/cli/runcmd"
	"anabranch.dev/internal/app/cli/secretcmd"
	"anabranch.dev/internal/app/cli/snapshotcmd"
	"anabranch.dev/internal/app/cli/topiccmd"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/topology"
)

// Program is the command line of one topology. Name, Version and Plan are required.
// A Program executes once, because its Commands keep the flags that they have parsed.
type Program struct {
	Name, Version        string
	Short, Long, Example string // help of the root command

	// Plan builds the topology. It is called for each node.
	Plan func() (*topology.Plan, error)
	// Formats are the records of other products that the nodes read, beyond Anabranch's own envelope.
	Formats []wire.Format
	// Features are the routes and access rules of the API, beyond those that any plan gets.
	Features []httpapi.Feature
	// ConfigureNode may change a node's configuration before the node is opened.
	ConfigureNode func(cfg *assembly.Config)
	// CheckInvariants reports the topology's broken invariants to verify.
	CheckInvariants clustercmd.InvariantCheck
	// FindOrder lets a restore name the orders that Kafka has heard of since. It may be nil.
	FindOrder archivecmd.OrderFinder
	// ToldWarnings is what a restore says if Kafka has heard records of these types since.
	ToldWarnings map[string]string
	// Sample produces input for dev. Without one, dev prints all output records.
	Sample *runcmd.Sample
	// TokenHelp names the roles that the topology's routes ask for.
	TokenHelp secretcmd.TokenHelp
	// Commands are added to the common ones.
	Commands []*cobra.Command
	// LookupViews are by the lookup's name. Any other answer is printed as a record and tables.
	LookupViews map[string]LookupView

	invocation string // what starts this program in a shell; "": Name
}

// Main executes the arguments of the process and exits.
func (p *Program) Main() {
	// Most data files are created by libraries that take no file mode.
	syscall.Umask(0o077)
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	// A second signal ends the process at once.
	context.AfterFunc(ctx, stop)
	build, _ := debug.ReadBuildInfo()
	p.invocation = findInvocation(os.Args[0], build)
	code := p.Execute(ctx, os.Args[1:], os.Stdout, os.Stderr)
	stop()
	os.Exit(code)
}

// Execute runs one command and returns its exit code.
func (p *Program) Execute(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	root := p.newFixedCommands()
	// Only get and list need the plan to be parsed. List, help and completion are not there yet, and so find the root.
	if cmd, _, _ := root.Find(args); cmd == root || cmd.CommandPath() == p.Name+" get" {
		p.addLookups(root)
		p.addLists(root)
	}
	return ui.Execute(ctx, root, args, stdout, stderr)
}

// NewRoot builds the whole tree of commands.
func (p *Program) NewRoot() *cobra.Command {
	root := p.newFixedCommands()
	p.addLookups(root)
	p.addLists(root)
	ui.EnforceUsage(root)
	return root
}

// Blueprint returns what the program gives to each of its nodes.
func (p *Program) Blueprint() nodeconfig.Blueprint {
	return nodeconfig.Blueprint{Version: p.Version, Plan: p.Plan, Formats: p.Formats, Features: p.Features, Configure: p.ConfigureNode}
}

// newFixedCommands builds the tree without the commands that are derived from the plan.
func (p *Program) newFixedCommands() *cobra.Command {
	root := ui.NewRoot(p.Name)
	root.Short, root.Example = p.Short, p.Example
	root.Long = cmp.Or(p.Long, p.Short) + `

Every flag can also be set in the environment: --addr as ANABRANCH_ADDR, --token-file as
ANABRANCH_TOKEN_FILE (but --data as ANABRANCH_DATA_DIR). Flags take precedence.

Exit codes: 0 success, 1 failure, 2 usage error, 3 a check found problems.`
	p.warnOfEnvironment(root)
	nodes := p.Blueprint()
	root.AddCommand(
		runcmd.NewDev(nodes, p.Sample, cmp.Or(p.invocation, p.Name)),
		runcmd.NewKafka(p.Plan),
		runcmd.NewServe(nodes, p.checkEnvironment),
		clustercmd.NewCluster(nodes),
		snapshotcmd.NewSnapshot(nodes),
		archivecmd.NewArchive(nodes, p.FindOrder, p.ToldWarnings),
		clustercmd.NewVerify(p.Plan, p.CheckInvariants),
		eventcmd.NewEvent(p.Plan),
		eventcmd.NewTail(),
		eventcmd.NewDeadLetters(),
		topiccmd.NewTopic(nodes),
		newTopology(p),
		secretcmd.NewKey(),
		secretcmd.NewToken(p.TokenHelp),
		newVersion(p),
	)
	ui.InsertNameInHelp(root)
	root.AddCommand(p.Commands...)
	return root
}

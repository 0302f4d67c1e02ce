package cli

import (
	"cmp"
	"context"
	"io"
	"os"
	"os/signal"
	"runtime/debug"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"anabranch.dev/internal/assembly"
	"anabranch.dev/internal/cli/ui"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// Program is the command line of one topology. Name, Version and Plan are required.
// A Program executes once, because its Commands keep the flags that they have parsed.
type Program struct {
	Name, Version        string
	Short, Long, Example string // help of the root command

	// Plan builds the topology. It is called for each node.
	Plan func() (*topology.Plan, error)
	// ConfigureNode may change a node's configuration before the node is opened.
	ConfigureNode func(cfg *assembly.Config)
	// CheckInvariants reports the topology's broken invariants to verify.
	CheckInvariants func(plan *topology.Plan, r state.Reader, shards []state.Shard, report func(key, text string)) error
	// NewDemo creates what dev runs beside the nodes. By default dev prints all output records.
	NewDemo func(env DemoEnv) (*Demo, error)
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
	ui.EnforceUsage(root)
	root.SetArgs(append([]string{}, args...)) // cobra replaces nil with os.Args
	root.SetOut(stdout)
	root.SetErr(stderr)
	cmd, err := root.ExecuteContextC(ctx)
	if err != nil {
		ui.Printf(stderr, "%s: %s\n", p.Name, p.insertName(err.Error()))
	}
	code := ui.ExitCode(err)
	if code == ui.ExitUsage {
		ui.Printf(stderr, "see '%s --help'\n", cmd.CommandPath())
	}
	return code
}

// NewRoot builds the whole tree of commands.
func (p *Program) NewRoot() *cobra.Command {
	root := p.newFixedCommands()
	p.addLookups(root)
	p.addLists(root)
	ui.EnforceUsage(root)
	return root
}

// newFixedCommands builds the tree without the commands that are derived from the plan.
func (p *Program) newFixedCommands() *cobra.Command {
	root := &cobra.Command{
		Use:   p.Name,
		Short: p.Short,
		Long: cmp.Or(p.Long, p.Short) + `

Every flag can also be set in the environment: --addr as ANABRANCH_ADDR, --token-file
as ANABRANCH_TOKEN_FILE (but --data as ANABRANCH_DATA_DIR). The command line wins.

Exit codes: 0 done, 1 failed, 2 wrong usage, 3 a check found something.`,
		Example:       p.Example,
		SilenceUsage:  true,
		SilenceErrors: true,
		PersistentPreRunE: func(cmd *cobra.Command, _ []string) error {
			if cmd.Name() != "serve" { // it has a log for that
				p.warnOfEnvironment(cmd)
			}
			return ui.SetFlagsFromEnv(cmd.Flags())
		},
	}
	root.SetFlagErrorFunc(func(_ *cobra.Command, err error) error { return ui.Usagef("%w", err) })
	root.AddCommand(newDev(p), newKafka(p), newServe(p), newCluster(p), newSnapshot(p), newVerify(p),
		newEvent(p), newTail(), newDeadLetters(), newTopic(p), newTopology(p), newKey(), newToken(p), newVersion(p))
	p.insertNameInHelp(root)
	root.AddCommand(p.Commands...)
	return root
}

// insertName makes the commands that a text suggests call this program. Help, errors
// and alarms are all written for anabranch.
func (p *Program) insertName(text string) string {
	return strings.NewReplacer(" anabranch ", " "+p.Name+" ", "'anabranch ", "'"+p.Name+" ").Replace(text)
}

func (p *Program) insertNameInHelp(cmd *cobra.Command) {
	cmd.Long, cmd.Example = p.insertName(cmd.Long), p.insertName(cmd.Example)
	for _, child := range cmd.Commands() {
		p.insertNameInHelp(child)
	}
}

// completeNodeConfig adds the program's part to a node's configuration.
func (p *Program) completeNodeConfig(cfg *assembly.Config, plan *topology.Plan) {
	cfg.Plan, cfg.Version = plan, p.Version
	if p.ConfigureNode != nil {
		p.ConfigureNode(cfg)
	}
}

package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// CommandHelp is what --help says of a command, in parts from which the manual is generated.
type CommandHelp struct {
	Path                 string // such as "anabranch cluster status"
	Usage                string // the path with the arguments
	Short, Long, Example string
	Aliases              []string
	Flags                []FlagHelp // by name, without --help
	Commands             []CommandHelp
}

// FlagHelp is what --help says of a flag.
type FlagHelp struct {
	Name, Shorthand string
	Argument        string // "" for a switch
	Default         string // "" for the zero value
	Usage           string
}

// DescribeCommands returns the help of the whole tree of commands.
func (p *Program) DescribeCommands() CommandHelp {
	root := p.NewRoot()
	root.InitDefaultCompletionCmd()
	return describeCommand(root)
}

func describeCommand(cmd *cobra.Command) CommandHelp {
	help := CommandHelp{Path: cmd.CommandPath(), Usage: strings.TrimSuffix(cmd.UseLine(), " [flags]"),
		Short: cmd.Short, Long: cmd.Long, Example: cmd.Example, Aliases: cmd.Aliases}
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden {
			help.Flags = append(help.Flags, describeFlag(f))
		}
	})
	for _, child := range cmd.Commands() {
		if !child.Hidden {
			help.Commands = append(help.Commands, describeCommand(child))
		}
	}
	return help
}

func describeFlag(f *pflag.Flag) FlagHelp {
	help := FlagHelp{Name: f.Name, Shorthand: f.Shorthand}
	help.Argument, help.Usage = pflag.UnquoteUsage(f)
	if !slices.Contains([]string{"0", "0s", "false", "[]"}, f.DefValue) {
		help.Default = f.DefValue
	}
	return help
}

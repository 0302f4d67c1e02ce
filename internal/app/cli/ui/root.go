package ui

import (
	"context"
	"io"
	"regexp"
	"strings"

	"github.com/spf13/cobra"
)

// NewRoot returns the command that holds all others of a program. Whatever runs below it first
// takes the flags that the command line left out from the environment.
func NewRoot(name string) *cobra.Command {
	root := &cobra.Command{
		Use:           name,
		SilenceUsage:  true,
		SilenceErrors: true,
		PersistentPreRunE: func(cmd *cobra.Command, _ []string) error {
			return SetFlagsFromEnv(cmd.Flags())
		},
	}
	root.SetFlagErrorFunc(func(_ *cobra.Command, err error) error { return Usagef("%w", err) })
	return root
}

// Execute runs the command below root that args name, prints its error, and returns the exit code.
// What the command writes has its control characters escaped, except line feeds and tabs.
func Execute(ctx context.Context, root *cobra.Command, args []string, stdout, stderr io.Writer) int {
	stdout, stderr = stream{stdout}, stream{stderr}
	EnforceUsage(root)
	root.SetArgs(append([]string{}, args...)) // cobra replaces nil with os.Args
	root.SetOut(stdout)
	root.SetErr(stderr)
	cmd, err := root.ExecuteContextC(ctx)
	if err != nil {
		Printf(stderr, "%s: %s\n", ProgramName(root), Lines(InsertName(root, err.Error())))
	}
	code := ExitCode(err)
	if code == ExitUsage {
		Printf(stderr, "see '%s --help'\n", cmd.CommandPath())
	}
	return code
}

// ProgramName returns the name of the program that cmd belongs to.
func ProgramName(cmd *cobra.Command) string { return cmd.Root().Use }

// InsertName makes the commands that a text suggests call the program that cmd belongs to. Help,
// errors and alarms are all written for anabranch.
func InsertName(cmd *cobra.Command, text string) string {
	name := ProgramName(cmd)
	return strings.NewReplacer(" anabranch ", " "+name+" ", "'anabranch ", "'"+name+" ").Replace(text)
}

// InsertNameInHelp applies [InsertName] to the help of cmd and of all commands below it.
func InsertNameInHelp(cmd *cobra.Command) {
	cmd.Long, cmd.Example = InsertName(cmd, cmd.Long), InsertName(cmd, cmd.Example)
	for _, child := range cmd.Commands() {
		InsertNameInHelp(child)
	}
}

// PrintWarnings writes each warning as a line of cmd's standard error.
func PrintWarnings(cmd *cobra.Command, warnings []string) {
	for _, w := range warnings {
		Printf(cmd.ErrOrStderr(), "%s: warning: %s\n", ProgramName(cmd), w)
	}
}

var plainWord = regexp.MustCompile(`^[\w./:@+-]+$`)

// QuoteWord quotes for a POSIX shell, if needed.
func QuoteWord(word string) string {
	if plainWord.MatchString(word) {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

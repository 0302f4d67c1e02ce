package ui

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// NewGroup returns a command that only holds subcommands.
func NewGroup(name, short, example string, children ...*cobra.Command) *cobra.Command {
	cmd := &cobra.Command{Use: name, Short: short, Example: example}
	cmd.AddCommand(children...)
	return cmd
}

// EnforceUsage makes unknown subcommands and wrong arguments usage errors, for cmd and
// all commands below it.
func EnforceUsage(cmd *cobra.Command) {
	if !cmd.Runnable() {
		cmd.Args = func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return nil
			}
			cmd.SuggestionsMinimumDistance = 2
			text := fmt.Sprintf("unknown command %q for %q", args[0], cmd.CommandPath())
			if near := cmd.SuggestionsFor(args[0]); len(near) > 0 {
				text += "; did you mean " + strings.Join(near, " or ") + "?"
			}
			return Usagef("%s", text)
		}
		cmd.RunE = func(cmd *cobra.Command, _ []string) error { return cmd.Help() }
	} else if check := cmd.Args; check != nil {
		cmd.Args = func(cmd *cobra.Command, args []string) error {
			if err := check(cmd, args); err != nil {
				return Usagef("%w", explainArguments(cmd, check, args, err))
			}
			return nil
		}
	}
	for _, child := range cmd.Commands() {
		EnforceUsage(child)
	}
}

// explainArguments names the missing or surplus arguments where cobra only counts them.
func explainArguments(cmd *cobra.Command, check cobra.PositionalArgs, args []string, err error) error {
	usage := strings.TrimSuffix(cmd.UseLine(), " [flags]")
	var missing []string
	for i, word := range strings.Fields(cmd.Use)[1:] {
		name, _, _ := strings.Cut(word, "[")
		if name == "" {
			break
		}
		if i >= len(args) {
			missing = append(missing, strings.TrimRight(name, ".…"))
		}
	}
	switch {
	case len(missing) == 1:
		return fmt.Errorf("%s is missing; usage: %s", missing[0], usage)
	case len(missing) > 1:
		return fmt.Errorf("%s are missing; usage: %s", strings.Join(missing, " and "), usage)
	}
	for n := len(args) - 1; n >= 0; n-- {
		if check(cmd, args[:n]) == nil {
			return fmt.Errorf("unexpected argument %q; usage: %s", args[n], usage)
		}
	}
	return err
}

// serviceVariable matches NAME=VALUE as Kubernetes sets it for each service in a namespace.
var serviceVariable = regexp.MustCompile(`^\w+_(SERVICE_HOST=|SERVICE_PORT(_\w+)?=|PORT_\d+_(TCP|UDP|SCTP)\w*=|PORT=(tcp|udp|sctp)://)`)

// IsServiceVariable reports whether a variable only describes a service that is named like us.
func IsServiceVariable(name, value string) bool {
	return serviceVariable.MatchString(name + "=" + value)
}

// EnvName returns the environment variable of a flag. --data is an exception because
// ANABRANCH_DATA names the tests' data sets.
func EnvName(flag string) string {
	if flag == "data" {
		return "ANABRANCH_DATA_DIR"
	}
	return "ANABRANCH_" + strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))
}

// SetFlagsFromEnv fills in the flags that the command line left out.
func SetFlagsFromEnv(flags *pflag.FlagSet) error {
	var faults []error
	flags.VisitAll(func(f *pflag.Flag) {
		if f.Changed || f.Name == "help" {
			return
		}
		value, ok := os.LookupEnv(EnvName(f.Name))
		if !ok || IsServiceVariable(EnvName(f.Name), value) {
			return
		}
		if err := flags.Set(f.Name, value); err != nil {
			faults = append(faults, fmt.Errorf("%s=%s: %w", EnvName(f.Name), value, err))
		}
	})
	if len(faults) > 0 {
		return Usagef("%w", errors.Join(faults...))
	}
	return nil
}

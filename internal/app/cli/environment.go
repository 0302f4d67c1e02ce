package cli

import (
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/lib/config"
	"anabranch.dev/internal/lib/textfile"
)

// otherVariables are read by tests, their builds and shell completion.
var otherVariables = regexp.MustCompile(`^ANABRANCH_(DATA|TIER|FAULTS|PLANTED_BUG|PROGRAM|RECORDING|KAFKA_LIB|DEBEZIUM_LIB|SOAK\w*|TEST_\w+|ACTIVE_HELP|COMPLETION_\w+)$`)

// checkEnvironment describes each variable with our prefix that no command reads. They are no
// errors, because scripts have variables of their own. Values may be secret and are not shown.
func (p *Program) checkEnvironment(root *cobra.Command) (warnings []string) {
	known := append(config.ListVariables(nil), listFlagVariables(root)...)
	var unknown []string
	for _, variable := range os.Environ() {
		name, value, _ := strings.Cut(variable, "=")
		if strings.HasPrefix(name, "ANABRANCH_") && !slices.Contains(known, name) && !otherVariables.MatchString(name) && !ui.IsServiceVariable(name, value) {
			unknown = append(unknown, name)
		}
	}
	if len(unknown) == 0 {
		return nil
	}
	if plan, err := p.Plan(); err == nil { // the commands that need the plan report its faults
		known = append(known, config.ListVariables(assembly.ResolveTopicNames(plan, nil))...)
		lookups, _ := p.newLookupCommands(plan)
		known = append(known, listFlagVariables(ui.NewGroup("get", "", "", lookups...))...)
	}
	for _, name := range unknown {
		if !slices.Contains(known, name) {
			warnings = append(warnings, name+" is not a setting and is ignored"+textfile.SuggestName(name, known))
		}
	}
	return warnings
}

// warnOfEnvironment has the commands below root print the warnings of checkEnvironment before they run.
func (p *Program) warnOfEnvironment(root *cobra.Command) {
	setFlags := root.PersistentPreRunE
	root.PersistentPreRunE = func(cmd *cobra.Command, args []string) error {
		if cmd.Name() != "serve" { // it has a log for that
			ui.PrintWarnings(cmd, p.checkEnvironment(root))
		}
		return setFlags(cmd, args)
	}
}

func listFlagVariables(cmd *cobra.Command) (names []string) {
	cmd.Flags().VisitAll(func(f *pflag.Flag) { names = append(names, ui.EnvName(f.Name)) })
	for _, child := range cmd.Commands() {
		names = append(names, listFlagVariables(child)...)
	}
	return names
}

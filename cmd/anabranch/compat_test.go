package main

import (
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/testing/compat"
)

func TestCompatCommands(t *testing.T) {
	root := newProgram().NewRoot()
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	compat.Check(t, "../../internal/testing/compat/testdata/commands.txt", listCommands(root))
}

// listCommands lists a command and those below it with their flags, hidden ones too.
func listCommands(cmd *cobra.Command) []string {
	path := cmd.CommandPath()
	lines := []string{path}
	for _, alias := range cmd.Aliases {
		lines = append(lines, path+" alias "+alias)
	}
	addFlag := func(f *pflag.Flag) {
		lines = append(lines, path+" --"+f.Name+" = "+f.Value.Type()+" $"+ui.EnvName(f.Name))
		if f.Shorthand != "" {
			lines = append(lines, path+" -"+f.Shorthand+" = --"+f.Name)
		}
		if f.Annotations[cobra.BashCompOneRequiredFlag] != nil {
			lines = append(lines, path+" requires --"+f.Name)
		}
	}
	cmd.LocalFlags().VisitAll(addFlag)
	cmd.InheritedFlags().VisitAll(addFlag)
	for _, child := range cmd.Commands() {
		lines = append(lines, listCommands(child)...)
	}
	return lines
}

package toolcmd

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// newFit groups the commands that fit a model to local data and write it to a file.
// They publish nothing.
func newFit() *cobra.Command {
	return ui.NewGroup("fit", "Fit a policy or product recommendations to historical data",
		"  anabranch fit value cdnow data/cdnow --until 1997-09-30",
		newFitValue(), newFitIdentity(), newFitMedia(), newFitNeighbours())
}

func addPolicyFileFlags(cmd *cobra.Command, file *string, name string) {
	addFileFlags(cmd, file, name+".yaml", "write the policy to this file, for 'anabranch policy publish'")
}

// addFileFlags adds -f and --force. An existing file may have been edited by hand,
// so it is refused before the fitting starts.
func addFileFlags(cmd *cobra.Command, file *string, name, usage string) {
	cmd.Flags().StringVarP(file, "file", "f", name, usage+"; - for standard output")
	force := cmd.Flags().Bool("force", false, "overwrite the file if it exists")
	cmd.PreRunE = func(*cobra.Command, []string) error {
		if info, err := os.Stat(*file); err == nil && info.Mode().IsRegular() && *file != "-" && !*force {
			return fmt.Errorf("%s already exists; specify another file with -f, or overwrite it with --force", *file)
		}
		return nil
	}
}

// writePolicy writes a document for 'anabranch policy publish'. rules is the section named
// after the policy.
func writePolicy(stdout io.Writer, file string, p *event.PolicyPublished, rules state.Visitable) error {
	if faults := policy.CheckInDetail(p); len(faults) > 0 {
		return fmt.Errorf("the fitted model is not a valid policy:\n  %s", strings.Join(faults, "\n  "))
	}
	fields, err := wire.MarshalJSON(rules)
	if err != nil {
		return err
	}
	doc := fmt.Appendf(nil, `{"name":%q,"author":"anabranch fit","comment":%q,%q:%s}`, p.Name, p.Comment, p.Name, fields)
	var page ui.Page
	page.PrintYAML(doc)
	if file == "-" {
		return page.FlushTo(stdout)
	}
	f, err := os.Create(file)
	if err != nil {
		return err
	}
	return errors.Join(page.FlushTo(f), f.Close())
}

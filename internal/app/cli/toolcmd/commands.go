// Package toolcmd holds the commands that measure, simulate and feed the retail
// topology: bench, sim, replay and fit.
//
// They parse flags and print results; bench, internal/testing/sim and internal/app/fit do the
// work. Only cmd/anabranch imports this package, so programs with other topologies link
// none of that. Files are named after their commands.
package toolcmd

import (
	"github.com/spf13/cobra"
)

// NewCommands returns all commands of this package.
func NewCommands() []*cobra.Command {
	return []*cobra.Command{newBench(), newSim(), newReplay(), newFit()}
}

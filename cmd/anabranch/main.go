// Command anabranch runs, queries and administers clusters of the retail topology.
//
// The commands are in internal/app/cli and the packages below it. The tests here run the
// whole program, most of them as a process.
package main

import (
	"cmp"

	"anabranch.dev/internal/app/cli"
	"anabranch.dev/internal/app/cli/retailcmd"
	"anabranch.dev/internal/app/cli/toolcmd"
)

// version is set by releases: -ldflags "-X main.version=v1.2.3".
var version string

func main() { newProgram().Main() }

func newProgram() *cli.Program {
	p := retailcmd.NewProgram(cmp.Or(version, cli.ModuleVersion()))
	p.Commands = append(p.Commands, toolcmd.NewCommands()...)
	return p
}

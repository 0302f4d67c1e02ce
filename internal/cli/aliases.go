package cli

import (
	"io"

	"anabranch.dev/internal/cli/runcmd"
	"anabranch.dev/internal/cli/ui"
)

// Demo is [runcmd.Demo].
type Demo = runcmd.Demo

// DemoEnv is [runcmd.DemoEnv].
type DemoEnv = runcmd.DemoEnv

// ErrSeenEnough is [runcmd.ErrSeenEnough].
var ErrSeenEnough = runcmd.ErrSeenEnough

// ReadFile is [ui.ReadFile].
func ReadFile(stdin io.Reader, file string) ([]byte, error) { return ui.ReadFile(stdin, file) }

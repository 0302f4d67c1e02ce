// Package ui holds the conventions that all commands share: the root command, exit codes, flags from
// the environment, input files, output formats, tables and progress bars. It alone escapes the control
// characters in users' text; escape.go says how.
//
// It knows nothing of clusters and starts no goroutine. Start at [Output].
package ui

import (
	"errors"
	"fmt"
)

// Exit codes.
const (
	ExitOK       = 0
	ExitFailed   = 1
	ExitUsage    = 2 // wrong flags or arguments
	ExitFindings = 3 // a check ran and found something
	ExitRemoved  = 4 // a node that was removed from its cluster does not start
)

// exitError is an error with an exit code other than ExitFailed.
type exitError struct {
	error
	code int
}

func (e *exitError) Unwrap() error { return e.error }

// Usagef returns an error that exits with [ExitUsage].
func Usagef(format string, args ...any) error {
	return &exitError{fmt.Errorf(format, args...), ExitUsage}
}

// Findingsf returns an error that exits with [ExitFindings]. It sums up findings that
// the command has already printed.
func Findingsf(format string, args ...any) error {
	return &exitError{fmt.Errorf(format, args...), ExitFindings}
}

// WithExitCode returns err with another exit code.
func WithExitCode(err error, code int) error { return &exitError{err, code} }

// ExitCode returns the exit code for a command's result.
func ExitCode(err error) int {
	if err == nil {
		return ExitOK
	}
	if e, ok := errors.AsType[*exitError](err); ok {
		return e.code
	}
	return ExitFailed
}

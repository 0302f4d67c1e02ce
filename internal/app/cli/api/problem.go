package api

import (
	"errors"
	"slices"

	"anabranch.dev/connectors/client/transport"
	"anabranch.dev/internal/app/cli/ui"
)

// Problem is a node's error response.
type Problem = transport.Problem

// HasStatus reports whether err is a [Problem] with one of the HTTP statuses.
func HasStatus(err error, statuses ...int) bool {
	p, ok := errors.AsType[*Problem](err)
	return ok && slices.Contains(statuses, p.Status)
}

// ProblemCode returns the code of a [Problem], or "" for any other error.
func ProblemCode(err error) string {
	if p, ok := errors.AsType[*Problem](err); ok {
		return p.Code
	}
	return ""
}

// IsTemporary is [transport.IsTemporary].
func IsTemporary(err error) bool { return transport.IsTemporary(err) }

// markUsageError gives an error that a flag or an argument caused the exit code of a usage error.
func markUsageError(err error) error {
	if errors.Is(err, transport.ErrEmptySegment) {
		return ui.Usagef("an argument is empty; check the command line for an unset shell variable")
	}
	if _, isAddress := errors.AsType[*transport.AddressError](err); isAddress || ProblemCode(err) == "bad_parameter" {
		return ui.WithExitCode(err, ui.ExitUsage)
	}
	return err
}

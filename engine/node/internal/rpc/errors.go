package rpc

import (
	"context"
	"errors"
	"fmt"
	"regexp"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/group"
	"anabranch.dev/engine/node/internal/replica"
	"anabranch.dev/engine/peer"
)

// ErrForming means that a node has promised to join another cluster.
var ErrForming = errors.New("another 'cluster init' is in progress")

// errorCodes lists the errors that keep their identity between nodes. The first match counts.
var errorCodes = []struct {
	code string
	err  error
}{
	{"not_leader", replica.ErrNotLeader},
	{"elsewhere", core.ErrElsewhere},
	{"unknown", connectors.ErrUnknown},
	{"not_found", connectors.ErrNotFound},
	{"overloaded", connectors.ErrOverloaded},
	{"unavailable", connectors.ErrUnavailable},
	{"no_quorum", group.ErrNoQuorum},
	{"superseded", group.ErrSuperseded},
	{"hold_lost", group.ErrHoldLost},
	{"not_leader", group.ErrNotLeader},
	{"forming", ErrForming},
	{"deadline", context.DeadlineExceeded},
	{"canceled", context.Canceled},
}

// EncodeError gives an error its code for the trip to another node.
func EncodeError(err error) error {
	for _, c := range errorCodes {
		if errors.Is(err, c.err) {
			return &peer.Refusal{Code: c.code, Text: err.Error()}
		}
	}
	return err
}

// remoteError is another node's error: its text, and the sentinel it wrapped.
type remoteError struct {
	text string
	kind error
}

func (e *remoteError) Error() string { return e.text }

func (e *remoteError) Unwrap() error { return e.kind }

// unknownRequest matches how every release refuses a call or a query that came after it. They give that no code.
// Nothing was done, and the request works once the node is upgraded.
var unknownRequest = regexp.MustCompile(`^(no call is named \S+ in this version|stage \S+ answers no query )`)

// IsUnknownRequest reports whether a call failed because the other node's build is too old for it.
func IsUnknownRequest(err error) bool {
	var r *peer.Refusal
	return errors.As(err, &r) && unknownRequest.MatchString(r.Text)
}

// decodeError reverses EncodeError.
func decodeError(err error) error {
	var r *peer.Refusal
	if !errors.As(err, &r) {
		return err
	}
	for _, c := range errorCodes {
		if r.Code == c.code {
			text := err.Error()
			if r.Code == "not_found" { // the text must not depend on which node was asked
				text = r.Text
			}
			return &remoteError{text, c.err}
		}
	}
	if unknownRequest.MatchString(r.Text) {
		return fmt.Errorf("%w: %w: that node runs an older build; run the same build on every node", connectors.ErrUnavailable, err)
	}
	return err
}

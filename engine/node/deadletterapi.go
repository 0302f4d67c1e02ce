package node

import (
	"context"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/node/internal/admin"
	"anabranch.dev/operators"
)

// deadLetterAPI is the part of a node's API that reads, redrives and dismisses dead letters.
type deadLetterAPI struct {
	deadLetters *admin.DeadLetters
}

var _ connectors.Dismisser = (*Node)(nil)

// DeadLetter implements [connectors.Cluster].
func (d *deadLetterAPI) DeadLetter(ctx context.Context, id string) (operators.DeadLetter, error) {
	return d.deadLetters.FindLetter(ctx, id)
}

// Redrive implements [connectors.Cluster].
func (d *deadLetterAPI) Redrive(ctx context.Context, id string) (connectors.Reply, error) {
	return d.deadLetters.RedriveLetter(ctx, id)
}

// DismissLetter implements [connectors.Dismisser].
func (d *deadLetterAPI) DismissLetter(ctx context.Context, id string) (connectors.Reply, error) {
	return d.deadLetters.DismissLetter(ctx, id)
}

// DeadLetters implements [connectors.Cluster].
func (d *deadLetterAPI) DeadLetters(ctx context.Context, f connectors.DeadLetterFilter) ([]operators.DeadLetter, error) {
	return d.deadLetters.ListLetters(ctx, f)
}

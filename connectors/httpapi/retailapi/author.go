package retailapi

import (
	"context"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/operators/event"
)

// findDefaultAuthor returns the name of whoever has signed in at the identity provider, or "". A static token's name
// is no person's. A repeated request is known by its id, so it stays one whoever sends it.
func findDefaultAuthor(ctx context.Context) string {
	c := access.CallerOf(ctx)
	if c.Subject == "" || len(c.Name) > event.MaxText {
		return ""
	}
	return c.Name
}

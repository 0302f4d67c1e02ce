package backend

import (
	"strings"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// RecordAuthor writes the caller's identity into a policy or an intervention. It leaves other events as they are.
func RecordAuthor(c *access.Caller, e *operators.Event) {
	switch payload := e.Payload.Value.(type) {
	case *event.PolicyPublished:
		payload.VerifiedAuthor = describeAuthor(c)
	case *event.OrderIntervened:
		payload.VerifiedAuthor = describeAuthor(c)
	}
}

// describeAuthor returns nil on a node without tokens, which verifies nobody.
func describeAuthor(c *access.Caller) *event.VerifiedAuthor {
	if c == access.Anonymous {
		return nil
	}
	author := &event.VerifiedAuthor{Kind: event.AuthorToken, Name: truncateAuthor(c.Name)}
	if c.Subject != "" {
		author.Kind, author.Subject = event.AuthorAccount, truncateAuthor(c.Subject)
	}
	return author
}

func truncateAuthor(text string) string {
	return strings.ToValidUTF8(text[:min(len(text), event.MaxAuthorText)], "")
}

package event

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// VerifiedAuthor is the identity that the HTTP API authenticated for a policy or an intervention. Only the API sets it:
// the decoder skips the field [FieldVerifiedAuthor] in every document. Rows share the value, so it must not be changed.
type VerifiedAuthor struct {
	Kind string `v:"kind" privacy:"kept"`   // `token` for a static token, or `account` for an identity provider's account
	Name string `v:"name" privacy:"remark"` // the name of the token or account, as in the audit
	// For an account, the identity provider's stable id (`sub`). Unlike the name, the id never changes.
	Subject string `v:"subject" privacy:"remark"`
}

// FieldVerifiedAuthor is the name of every field that holds a [VerifiedAuthor].
const FieldVerifiedAuthor = "verified_author"

// The kinds of a [VerifiedAuthor].
const (
	AuthorToken   = "token"
	AuthorAccount = "account"
)

// MaxAuthorText bounds the name and the subject of a [VerifiedAuthor], for which an order's rows keep room.
const MaxAuthorText = 256

// TrimToLevel lets an authenticated caller publish a policy during an upgrade.
func (e *PolicyPublished) TrimToLevel(level uint64) state.Visitable {
	trimmed := *e
	if level < feature.VerifiedAuthors {
		trimmed.VerifiedAuthor = nil
	}
	return &trimmed
}

// TrimToLevel lets an authenticated caller intervene during an upgrade.
func (e *OrderIntervened) TrimToLevel(level uint64) state.Visitable {
	trimmed := *e
	if level < feature.VerifiedAuthors {
		trimmed.VerifiedAuthor = nil
	}
	return &trimmed
}

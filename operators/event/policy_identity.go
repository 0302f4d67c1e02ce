package event

import "anabranch.dev/state"

// IdentityPolicy controls which identifiers may be merged into one customer. See docs/reference/features/identity.md.
type IdentityPolicy struct {
	Unique []string `v:"unique" privacy:"kept" rules:"lower"` // up to 32 identifier types of which a person has at most one
	// Up to 32 identifier types that represent an account. Two customers who both have accounts merge only by an
	// authenticated link.
	Known []string `v:"known" privacy:"kept" rules:"lower"`
	// Up to 32 limits on a person's new identifiers of one type within a time window. A link that would exceed a limit
	// merges no customers.
	Limits []IdentifierLimit `v:"limits"`
	// The weight of identifier links by their `rule`. An unlisted rule has weight 0.
	Rules []LinkRule `v:"rules"`
	// Up to 32 identifier types that identify a person, not a device.
	Persons []string `v:"persons" privacy:"kept" rules:"lower"`
	// An identifier, such as a device, is treated as shared between people if it is linked to more than this many
	// identifiers of one type in `persons`; 1 to 500. A shared identifier identifies nobody.
	SharedAbove int64 `v:"shared_above"`
	// The event-time window in which links count towards `shared_above`; above 0.
	SharedWithin state.Time `v:"shared_within_us"`
	AlertAbove   int64      `v:"alert_above"` // a customer with more identifiers than this raises an `identity.alert`; at least 1
	// The maximum identifiers per customer. A link that would exceed it is rejected; 2 to 5,000.
	MostTogether int64 `v:"most_together"`
	// The record matching model, which `anabranch fit identity` writes. Without a model, the descriptions in
	// `identity.described` events are not matched. Weights are log₂ odds, from −100 to 100.
	Matching *MatchingModel `v:"matching"`

	// How long an inactive anonymous visitor is kept: 1 to 36,500 days, and no longer than a known customer. If 0 or
	// omitted, `known_retention_us` applies. The built-in policy has 400 days, unless the cluster was created before
	// retention existed. See docs/operate/privacy.md#retention.
	AnonymousRetention state.Time `v:"anonymous_retention_us" since:"feature.Retention" rare:"true"`
	// How long an inactive known customer is kept: 1 to 36,500 days. If 0 or omitted, known customers never expire.
	KnownRetention state.Time `v:"known_retention_us" since:"feature.Retention" rare:"true"`
}

// IdentifierLimit is how many identifiers of a type one person gets in a time.
type IdentifierLimit struct {
	Type   string     `v:"type" privacy:"kept" rules:"lower"` // the identifier type
	Most   int64      `v:"most"`                              // the maximum new identifiers per person in `within_us`; at least 1
	Within state.Time `v:"within_us"`                         // the limit's event-time window, based on when each identifier was first seen; above 0
}

// LinkRule weights the links of one rule. Heavier links apply first; those that contradict them
// are refused.
type LinkRule struct {
	Rule string `v:"rule" privacy:"kept"` // the `rule` of a link, such as `login`
	// The link's priority. If two links of the same rank conflict, an authenticated link wins, then the higher weight.
	Weight int64 `v:"weight"`
}

// MatchingModel says how likely two descriptions of persons mean the same one, where
// nobody has linked them. Weights are log₂ of odds; see package matching. It is fitted to
// descriptions that were hashed under the cluster's key.
type MatchingModel struct {
	Prior state.Decimal `v:"prior_log2"` // the prior log₂ odds that two random descriptions are of the same person
	// Two descriptions are linked if `prior_log2` plus their field weights reaches this threshold.
	Certain state.Decimal `v:"certain_log2"`
	// From 1 to 128 blocking keys. Only descriptions that agree on a key are compared. A key is a field, `~field` for a
	// phonetic match, or several joined by `+`. Each key stores another copy of every description (about 110 bytes per
	// field), so use few.
	Blocks []string        `v:"blocks" privacy:"kept"`
	Fields []MatchingField `v:"fields"` // from 1 to 64 fields that are compared
}

// MatchingField holds a field's weight for each level of agreement.
type MatchingField struct {
	Field     string        `v:"field" privacy:"reason"` // the field's name in a description
	Equal     state.Decimal `v:"equal_log2"`             // the match weight for equal values
	Close     state.Decimal `v:"close_log2"`             // the match weight for values one or two letters apart
	Similar   state.Decimal `v:"similar_log2"`           // the match weight for values that share many letters
	SameTone  state.Decimal `v:"same_tone_log2"`         // the match weight for values that only sound alike
	Different state.Decimal `v:"different_log2"`         // the match weight for different values
	Common    []CommonValue `v:"common"`                 // frequent values, on which agreement is weaker evidence, in ascending order of their hashes
}

// CommonValue is the keyed hash of a frequent value, agreement on which is weaker evidence.
type CommonValue struct {
	Hash   string        `v:"hash" privacy:"kept"` // the value's keyed hash, as 16 hexadecimal digits
	Weight state.Decimal `v:"weight_log2"`         // the weight if both descriptions have this value
}

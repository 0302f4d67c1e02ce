package event

import "anabranch.dev/state"

// IdentityPolicy says which identifiers may be taken for one customer. See docs/reference/features/identity.md.
type IdentityPolicy struct {
	Unique       []string          `v:"unique" privacy:"kept" rules:"lower"`  // up to 32 identifier types of which a person has at most one
	Known        []string          `v:"known" privacy:"kept" rules:"lower"`   // up to 32 types that stand for an account; only an authenticated link merges two customers who both have one
	Limits       []IdentifierLimit `v:"limits"`                               // up to 32 limits on how many identifiers of one type a person gains in some time
	Rules        []LinkRule        `v:"rules"`                                // the weights of links by the rule that made them; a rule that is not listed has the weight 0
	Persons      []string          `v:"persons" privacy:"kept" rules:"lower"` // up to 32 types that identify a person, as opposed to a device
	SharedAbove  int64             `v:"shared_above"`                         // an identifier is shared if it is linked to more identifiers than this of one type in `persons`; 1 to 500
	SharedWithin state.Time        `v:"shared_within_us"`                     // within how much event time those links count; above 0
	AlertAbove   int64             `v:"alert_above"`                          // a customer with more identifiers than this raises an `identity.alert`; at least 1
	MostTogether int64             `v:"most_together"`                        // no link may give a customer more identifiers than this; 2 to 5,000
	// The model for record matching, which `anabranch fit identity` writes. Without one, descriptions of people are
	// not matched. Weights are log₂ of odds, from −100 to 100.
	Matching *MatchingModel `v:"matching"`
}

// IdentifierLimit is how many identifiers of a type one person gets in a time.
type IdentifierLimit struct {
	Type   string     `v:"type" privacy:"kept" rules:"lower"` // the identifier type
	Most   int64      `v:"most"`                              // how many a person may gain; at least 1
	Within state.Time `v:"within_us"`                         // in how much event time, by when they were first seen; above 0
}

// LinkRule weights the links of one rule. Heavier links apply first; those that contradict them
// are refused.
type LinkRule struct {
	Rule   string `v:"rule" privacy:"kept"` // the `rule` of a link, such as `login`
	Weight int64  `v:"weight"`              // of two links that contradict each other, an authenticated one wins, and then the heavier
}

// MatchingModel says how likely two descriptions of persons mean the same one, where
// nobody has linked them. Weights are log₂ of odds; see package matching. It is fitted to
// descriptions that were hashed under the cluster's key.
type MatchingModel struct {
	Prior   state.Decimal `v:"prior_log2"`   // the weight of the odds that any two descriptions are of one person
	Certain state.Decimal `v:"certain_log2"` // two descriptions are linked if the prior and the weights of their fields add up to this
	// From 1 to 128 ways in which two descriptions must agree in order to be compared: a field, `~field` for how it
	// sounds, or several joined by `+`. Each stores another copy of every description, at about 110 bytes per field,
	// so use only a few.
	Blocks []string        `v:"blocks" privacy:"kept"`
	Fields []MatchingField `v:"fields"` // from 1 to 64 fields that are compared
}

// MatchingField holds a field's weight for each level of agreement.
type MatchingField struct {
	Field     string        `v:"field" privacy:"reason"` // the field's name in a description
	Equal     state.Decimal `v:"equal_log2"`             // its weight if the two values are equal
	Close     state.Decimal `v:"close_log2"`             // if they are a letter or two apart
	Similar   state.Decimal `v:"similar_log2"`           // if they have many of the same letters
	SameTone  state.Decimal `v:"same_tone_log2"`         // if they only sound alike
	Different state.Decimal `v:"different_log2"`         // if they differ
	Common    []CommonValue `v:"common"`                 // frequent values, on which agreement is weaker evidence, in ascending order of their hashes
}

// CommonValue is the keyed hash of a frequent value, agreement on which is weaker evidence.
type CommonValue struct {
	Hash   string        `v:"hash" privacy:"kept"` // the value's keyed hash, as 16 hexadecimal digits
	Weight state.Decimal `v:"weight_log2"`         // the weight if both descriptions have this value
}

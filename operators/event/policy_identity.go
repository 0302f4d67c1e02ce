package event

import "anabranch.dev/state"

// IdentityPolicy says what may be taken for one person.
type IdentityPolicy struct {
	Unique       []string          `v:"unique" privacy:"kept"` // types of which a person has one identifier at most
	Known        []string          `v:"known" privacy:"kept"`  // types that stand for an account: two with accounts are joined by authenticated links only
	Limits       []IdentifierLimit `v:"limits"`
	Rules        []LinkRule        `v:"rules"`                  // unlisted rules have weight 0
	Persons      []string          `v:"persons" privacy:"kept"` // types that identify a person
	SharedAbove  int64             `v:"shared_above"`           // an identifier is shared if linked to more of one such type
	SharedWithin state.Time        `v:"shared_within_us"`       // within this much event time
	AlertAbove   int64             `v:"alert_above"`            // identifiers of one customer
	MostTogether int64             `v:"most_together"`          // identifiers of one customer: no link adds more
	Matching     *MatchingModel    `v:"matching"`               // none: descriptions are not matched
}

// IdentifierLimit is how many identifiers of a type one person gets in a time.
type IdentifierLimit struct {
	Type   string     `v:"type" privacy:"kept"`
	Most   int64      `v:"most"`
	Within state.Time `v:"within_us"` // of event time, by when they were first seen
}

// LinkRule weights the links of one rule. Heavier links apply first; those that contradict them
// are refused.
type LinkRule struct {
	Rule   string `v:"rule" privacy:"kept"`
	Weight int64  `v:"weight"`
}

// MatchingModel says how likely two descriptions of persons mean the same one, where
// nobody has linked them. Weights are log₂ of odds; see package matching. It is fitted to
// descriptions that were hashed under the cluster's key.
type MatchingModel struct {
	Prior   state.Decimal   `v:"prior_log2"`            // log₂ of the odds that any two descriptions are one person's
	Certain state.Decimal   `v:"certain_log2"`          // log₂ of the odds from which two are linked
	Blocks  []string        `v:"blocks" privacy:"kept"` // what two must agree on to be compared: field, or ~field for how it sounds; joined by +
	Fields  []MatchingField `v:"fields"`
}

// MatchingField holds a field's weight for each level of agreement.
type MatchingField struct {
	Field     string        `v:"field" privacy:"reason"`
	Equal     state.Decimal `v:"equal_log2"`
	Close     state.Decimal `v:"close_log2"`
	Similar   state.Decimal `v:"similar_log2"`
	SameTone  state.Decimal `v:"same_tone_log2"`
	Different state.Decimal `v:"different_log2"`
	Common    []CommonValue `v:"common"`
}

// CommonValue is the keyed hash of a frequent value, agreement on which is weaker evidence.
type CommonValue struct {
	Hash   string        `v:"hash" privacy:"kept"` // 16 hexadecimal digits
	Weight state.Decimal `v:"weight_log2"`
}

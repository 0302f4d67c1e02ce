package policy

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity/matching"
	"anabranch.dev/state"
)

// NameIdentity names the policy that limits which identifiers are linked.
const NameIdentity = "identity"

// defaultIdentity returns the built-in policy. SharedAbove separates a family's tablet from a
// shop's.
func defaultIdentity() *event.IdentityPolicy {
	return &event.IdentityPolicy{
		Unique: []string{"loyalty"},
		Known:  []string{"loyalty", "wechat_openid", "account"},
		Limits: []event.IdentifierLimit{
			{Type: "phone", Most: 5, Within: 90 * state.Day},
			{Type: "payment_token", Most: 20, Within: 30 * state.Day},
		},
		Rules: []event.LinkRule{
			{Rule: "login", Weight: 100}, {Rule: "qr_scan", Weight: 90}, {Rule: "together", Weight: 20}, {Rule: "matched", Weight: 10},
		},
		Persons:      []string{"loyalty", "wechat_openid", "account", "phone", "email"},
		SharedAbove:  8,
		SharedWithin: 30 * state.Day,
		AlertAbove:   500,
		MostTogether: 5_000,
	}
}

var builtInIdentity = newBuiltIns(NameIdentity)

// findBuiltInIdentity gives a retention period only to clusters that have had one from their first event.
func findBuiltInIdentity(r operators.Reader) *event.Policy {
	if operators.IsFoundedSince(r, feature.Retention) {
		return builtInIdentity.founded
	}
	return builtInIdentity.upgraded
}

// Identity returns the identity policy in force. It must not be modified.
func Identity(r operators.Reader, policies operators.Broadcast[event.Policy]) *event.Policy {
	return cmp.Or(policies.Get(r, NameIdentity), findBuiltInIdentity(r))
}

// Limits of an identity policy.
const (
	maxTypes = 32
	// Limit (customers): Identifiers of one customer: the highest `most_together` that the `identity` policy may set.
	// Beyond (refusal): The policy is rejected with `policy_invalid`.
	maxTogether = 5_000
	maxShared   = 500
)

func (k *checker) checkIdentity(p *event.IdentityPolicy) {
	k.checkTypes("unique", p.Unique)
	k.checkTypes("known", p.Known)
	k.checkTypes("persons", p.Persons)
	if n := len(p.Limits); n > maxTypes {
		k.faultf("limits: %d entries, but at most %d are allowed", n, maxTypes)
	}
	for i := range p.Limits {
		if l := &p.Limits[i]; l.Type == "" || l.Most < 1 || l.Within <= 0 {
			k.faultf("limits[%d]: type must be set, most must be at least 1, and within_us must be above 0", i)
		}
	}
	k.checkTypeNames(p)
	var names []string
	for i := range p.Rules {
		names = k.checkRuleName(fmt.Sprintf("rules[%d]", i), p.Rules[i].Rule, names)
	}
	if p.SharedAbove < 1 || p.SharedAbove > maxShared || p.SharedWithin <= 0 {
		k.faultf("shared_above, shared_within_us: shared_above must be 1 to %d, and shared_within_us above 0", maxShared)
	}
	k.checkRetention(p)
	if p.Matching != nil {
		k.checkMatching(p.Matching)
	}
	if p.MostTogether < 2 || p.MostTogether > maxTogether || p.AlertAbove < 1 {
		k.faultf("most_together, alert_above: most_together must be 2 to %d, and alert_above at least 1", maxTogether)
	}
}

func (k *checker) checkTypes(field string, types []string) {
	if len(types) > maxTypes {
		k.faultf("%s: %d types, but at most %d are allowed", field, len(types), maxTypes)
	}
	if slices.Contains(types, "") {
		k.faultf("%s: a type is empty", field)
	}
}

// typeName matches the identifier types that the decoder can produce.
var typeName = regexp.MustCompile(`^[a-z][a-z0-9_-]{0,31}$`)

// checkTypeNames tells a policy's author of the types that no identifier can have. Replicas accept them, so that
// a policy which is stored, or kept in a topic, still loads.
func (k *checker) checkTypeNames(p *event.IdentityPolicy) {
	if !k.detail {
		return
	}
	check := func(field string, types ...string) {
		for _, typ := range types {
			if typ != "" && !typeName.MatchString(typ) {
				k.faultf("%s: no identifier can have the type %q; "+
					"use 1 to 32 letters, digits, - and _, beginning with a letter", field, typ)
			}
		}
	}
	check("unique", p.Unique...)
	check("known", p.Known...)
	check("persons", p.Persons...)
	for i := range p.Limits {
		check(fmt.Sprintf("limits[%d].type", i), p.Limits[i].Type)
	}
}

// DecodeModel converts a policy's matching model for package matching.
func DecodeModel(p *event.MatchingModel) *matching.Model {
	m := &matching.Model{Prior: p.Prior}
	for _, f := range p.Fields {
		field := matching.Field{Name: f.Field, Weights: [matching.Levels]state.Decimal{f.Equal, f.Close, f.Similar, f.SameTone, f.Different}}
		for _, c := range f.Common {
			// Check refuses a hash that does not parse.
			hash, _ := strconv.ParseUint(c.Hash, 16, 64)
			field.Common = append(field.Common, matching.Common{Exact: hash, Weight: c.Weight})
		}
		m.Fields = append(m.Fields, field)
	}
	return m
}

// OrderFields puts the fields of a description in a model's order.
func OrderFields(p *event.MatchingModel, fields []event.DescribedField) []matching.Value {
	list := make([]matching.Value, len(p.Fields))
	for i := range p.Fields {
		for _, f := range fields {
			if f.Field == p.Fields[i].Field {
				list[i] = matching.Unpack(f.Text)
			}
		}
	}
	return list
}

// ParseBlocks returns a model's blocking keys.
func ParseBlocks(p *event.MatchingModel) []matching.Block {
	names := fieldNames(p)
	blocks := make([]matching.Block, 0, len(p.Blocks))
	for _, text := range p.Blocks {
		// Check refuses a block that does not parse.
		if b, err := matching.ParseBlock(text, names); err == nil {
			blocks = append(blocks, b)
		}
	}
	return blocks
}

func fieldNames(p *event.MatchingModel) []string {
	names := make([]string, len(p.Fields))
	for i := range p.Fields {
		names[i] = p.Fields[i].Field
	}
	return names
}

// EncodeModel is the inverse of [DecodeModel].
func EncodeModel(m *matching.Model, blocks []string, certain state.Decimal) *event.MatchingModel {
	p := &event.MatchingModel{Prior: m.Prior, Certain: certain, Blocks: blocks}
	for _, f := range m.Fields {
		w := f.Weights
		field := event.MatchingField{Field: f.Name, Equal: w[matching.Equal], Close: w[matching.Close], Similar: w[matching.Similar],
			SameTone: w[matching.SameTone], Different: w[matching.Different]}
		for _, c := range f.Common {
			field.Common = append(field.Common, event.CommonValue{Hash: fmt.Sprintf("%016x", c.Exact), Weight: c.Weight})
		}
		p.Fields = append(p.Fields, field)
	}
	return p
}

// maxBlocks is how many blocking keys a model may have.
//
// Limit (policies): Blocking keys in the `identity` policy.
// Beyond (refusal): The policy is rejected with `policy_invalid`.
const maxBlocks = 128

func (k *checker) checkMatching(p *event.MatchingModel) {
	for _, fault := range DecodeModel(p).Check() {
		k.faultf("matching.%s", fault)
	}
	for _, f := range p.Fields {
		for i, c := range f.Common {
			if _, err := strconv.ParseUint(c.Hash, 16, 64); err != nil || len(c.Hash) != 16 || i > 0 && c.Hash <= f.Common[i-1].Hash {
				k.faultf("matching.fields.%s.common[%d].hash: must be 16 hexadecimal digits, and sort after the previous hash",
					f.Field, i)
			}
		}
	}
	if n := len(p.Blocks); n < 1 || n > maxBlocks {
		k.faultf("matching.blocks: %d entries, but must have 1 to %d", n, maxBlocks)
	}
	names := fieldNames(p)
	for _, text := range p.Blocks {
		if _, err := matching.ParseBlock(text, names); err != nil {
			k.faultf("matching.blocks: %s: %v", text, err)
		}
	}
}

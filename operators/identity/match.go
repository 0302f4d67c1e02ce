package identity

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity/matching"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// MatchBlock compares the descriptions that share a blocking key, which is its key (see
// [matching.Block]). It keeps a copy of each and sends verdicts to the identifiers. A block
// with too many candidates is no evidence, and is abandoned.
type MatchBlock struct {
	Candidate operators.In[event.CandidateUpdated] `name:"candidate.told" call:"compareCandidate"`
	Matched   operators.Out[event.PairMatched]     `name:"pair.matched"` // to the link's owner

	Policies operators.Broadcast[event.Policy] `name:"policies"`

	candidates operators.Table[event.CandidateUpdated] `name:"candidates" rows:"matching.MaxInBlock+1" erase:"by_handler"` // row: identifier
	abandoned  operators.Table[AbandonedBlock]         `name:"given_up" rows:"1"`
}

// AbandonedBlock marks a block that had too many candidates.
type AbandonedBlock struct {
	Time state.Time `v:"time"` // event time
}

const rowAbandoned = "given_up"

func (o *MatchBlock) compareCandidate(c operators.Context, e *event.CandidateUpdated) error {
	if _, given := o.abandoned.Get(c, rowAbandoned); given {
		operators.CountForgotten(c, "block_descriptions", min(1, len(e.Fields)))
		return nil
	}
	p := policy.Identity(c, o.Policies)
	model, one := operators.Scratch[matchModel](c).usePolicy(p.Identity.Matching), *e
	one.Policy = p.Version
	before, known := o.candidates.Get(c, e.Identifier)
	changed := known && (before.Policy != one.Policy || !slices.Equal(before.Fields, e.Fields))
	is := model.orderedFields(e)
	o.candidates.Scan(c, "", func(key string, other *event.CandidateUpdated) bool {
		if key != e.Identifier {
			if now := model.classifyPair(is, model.orderedFields(other)); now != differentPerson || changed {
				o.emitVerdict(c, e, other, now)
			}
		}
		return true
	})
	if len(e.Fields) == 0 {
		o.candidates.Delete(c, e.Identifier)
		return nil
	}
	o.candidates.Set(c, e.Identifier, one)
	if o.candidates.Count(c) > matching.MaxInBlock {
		o.abandonBlock(c)
	}
	return nil
}

// emitVerdict sends a comparison's result to the link's owner. The evidence is the later
// description.
func (o *MatchBlock) emitVerdict(c operators.Context, a, b *event.CandidateUpdated, l likeness) {
	m := &event.PairMatched{Block: c.Key(), Certain: l == samePerson}
	if l != differentPerson {
		last := a
		if cmp.Or(cmp.Compare(b.Time, a.Time), cmp.Compare(b.Source, a.Source), cmp.Compare(b.ID, a.ID)) > 0 {
			last = b
		}
		m.Evidence = &event.LinkEvidence{Source: last.Source, ID: last.ID, Rule: RuleMatched, Time: last.Time}
	}
	if OwnsLink(b.Identifier, a.Identifier) {
		a, b = b, a
	}
	m.Other, m.Name = b.Identifier, b.Name
	o.Matched.Emit(c, a.Identifier, m)
}

// abandonBlock withdraws all of the block's verdicts.
func (o *MatchBlock) abandonBlock(c operators.Context) {
	operators.CountForgotten(c, "block_descriptions", o.candidates.Count(c))
	for _, key := range o.candidates.DeletePrefix(c, "") {
		o.Matched.Emit(c, key, &event.PairMatched{Block: c.Key()})
	}
	o.abandoned.Set(c, rowAbandoned, AbandonedBlock{Time: c.EventTime()})
}

// likeness is the result of a comparison.
type likeness uint8

const (
	differentPerson likeness = iota
	similarPerson            // more likely one person than two
	samePerson               // as certain as the policy asks for
)

// matchModel caches the model of the policy in force. Without one, nothing matches.
type matchModel struct {
	policy *event.MatchingModel
	*matching.Model
}

func (m *matchModel) usePolicy(p *event.MatchingModel) *matchModel {
	if p == nil {
		*m = matchModel{}
	} else if p != m.policy {
		*m = matchModel{policy: p, Model: policy.DecodeModel(p)}
	}
	return m
}

// orderedFields puts a description's fields in the model's order.
func (m *matchModel) orderedFields(c *event.CandidateUpdated) []matching.Value {
	if m.Model == nil || len(c.Fields) == 0 {
		return nil
	}
	return policy.OrderFields(m.policy, c.Fields)
}

func (m *matchModel) classifyPair(a, b []matching.Value) likeness {
	if m.Model == nil || a == nil || b == nil {
		return differentPerson
	}
	switch odds := m.Compare(a, b); {
	case odds >= m.policy.Certain:
		return samePerson
	case odds >= 0:
		return similarPerson
	}
	return differentPerson
}

// RuleMatched is the rule of links between people with similar descriptions.
const RuleMatched = "matched"

// Description is an identifier's latest description of its person, as keyed hashes.
type Description struct {
	Time   state.Time             `v:"time"` // event time
	Source string                 `v:"source"`
	ID     string                 `v:"id"`
	Fields []event.DescribedField `v:"fields"`
	Blocks []string               `v:"blocks"` // keys of the blocks that hold a copy
}

const rowDescription = "description"

// CodeFields is the code of a description that has too many fields.
//
// Dead letter: A person record for identity matching has more than 64 fields.
// Remedy: Send only the fields that distinguish people.
const CodeFields = "fields_invalid"

// recordDescription submits a description for matching, unless a later one is stored.
func (o *Operator) recordDescription(c operators.Context, e *event.IdentityDescribed) error {
	if err := validateIdentifiers(e.Identifiers, 1); err != nil {
		return o.refuseEvent(c, e.Identifiers, err)
	}
	if len(e.Fields) > matching.MaxFields {
		return o.refuseEvent(c, e.Identifiers, operators.Rejectf(CodeFields,
			"the event has %d fields for identity matching, but the limit is %d", len(e.Fields), matching.MaxFields))
	}
	tx, cause := o.beginTxn(c), c.Cause()
	tx.linkCooccurring(e.Identifiers, c.EventTime(), cause.Source, cause.ID)
	if tx.admitEvent(c.EventTime(), false) {
		tx.sendToHome(&event.MemberUpdated{Fact: &event.Fact{Kind: event.FactDescribed, Time: c.EventTime(), Source: cause.Source, ID: cause.ID}})
		now := &Description{Time: c.EventTime(), Source: cause.Source, ID: cause.ID, Fields: e.Fields}
		if before, known := o.descriptions.Get(c, rowDescription); !known || before.compare(now) < 0 {
			tx.replaceDescription(now)
		}
	}
	return tx.finishCall()
}

// compare orders descriptions by time.
func (x *Description) compare(y *Description) int {
	return cmp.Or(cmp.Compare(x.Time, y.Time), cmp.Compare(x.Source, y.Source), cmp.Compare(x.ID, y.ID))
}

// replaceDescription stores a description, sends it to its blocks and leaves the former ones.
func (tx *txn) replaceDescription(now *Description) {
	if m := tx.guards.Matching; m != nil {
		fields := policy.OrderFields(m, now.Fields)
		for _, b := range policy.ParseBlocks(m) {
			if key := b.Key(fields); key != "" {
				now.Blocks = append(now.Blocks, key)
			}
		}
	}
	before, _ := tx.o.descriptions.Get(tx.c, rowDescription)
	tx.leaveBlocks(&before, now.Blocks, false)
	for _, block := range now.Blocks {
		tx.o.Candidate.Emit(tx.c, block, &event.CandidateUpdated{Identifier: tx.c.Key(), Name: CustomerID(tx.c.Key(), tx.status.Erasures),
			Source: now.Source, ID: now.ID, Time: now.Time, Fields: now.Fields})
	}
	tx.o.descriptions.Set(tx.c, rowDescription, *now)
}

// leaveBlocks withdraws a description from all its blocks but some.
func (tx *txn) leaveBlocks(x *Description, but []string, erased bool) {
	for _, block := range x.Blocks {
		if !slices.Contains(but, block) {
			tx.o.Candidate.Emit(tx.c, block, &event.CandidateUpdated{Identifier: tx.c.Key(), Erased: erased})
		}
	}
}

// Match is one block's verdict on two descriptions.
type Match struct {
	Block    string             `v:"block"` // its key
	Evidence event.LinkEvidence `v:"evidence"`
	Certain  bool               `v:"certain"`                                // similar enough to link
	Review   *Review            `v:"review" since:"feature.CustomerReviews"` // only in a partner's first match
}

// recordMatch replaces a block's verdict on one partner or, without e.Other, on all.
func (o *Operator) recordMatch(c operators.Context, e *event.PairMatched) error {
	tx := o.beginTxn(c)
	if tx.status.Excluded == "" && e.Other != "" {
		tx.updateMatch(e.Other, e)
	} else if tx.status.Excluded == "" {
		for _, other := range o.partners.Keys(c, "") {
			tx.updateMatch(other, e)
		}
	}
	return tx.finishCall()
}

func (tx *txn) updateMatch(other string, e *event.PairMatched) {
	p, known := tx.o.partners.Get(tx.c, other)
	if !known && !tx.admitPartner("") {
		return
	}
	before, review := len(p.Matches), p.pendingReview()
	p.Matches = slices.DeleteFunc(slices.Clone(p.Matches), func(a Match) bool { return a.Block == e.Block })
	if e.Evidence == nil && len(p.Matches) == before {
		return
	}
	if e.Evidence != nil {
		p.Matches = append(p.Matches, Match{Block: e.Block, Evidence: *e.Evidence, Certain: e.Certain})
	}
	if len(p.Matches) > 0 {
		p.Matches[0].Review = review
	}
	tx.reportLink(other, &p)
	if !p.isLinked() && before == 0 && e.Evidence != nil && e.Evidence.Time > p.withdrawnUntil(RuleMatched) {
		tx.requestReview(other, e.Name, &p.Matches[0])
	}
	if len(p.Matches)+len(p.Rules)+len(p.Splits) == 0 {
		tx.o.partners.Delete(tx.c, other)
		tx.notifyUnlinked(other)
		return
	}
	tx.o.partners.Set(tx.c, other, p)
	if !known {
		tx.o.Pair.Emit(tx.c, other, &event.PairUpdated{Other: tx.c.Key(), Met: true})
		tx.excludeIfShared(other, "")
	}
}

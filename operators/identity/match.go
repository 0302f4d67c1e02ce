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

// RuleMatched is the rule of identifiers whose persons are described alike.
const RuleMatched = "matched"

// Description is what is known of the person that an identifier stands for.
type Description struct {
	Time   state.Time             `v:"time"` // of the event that says so
	Source string                 `v:"source"`
	ID     string                 `v:"id"`
	Fields []event.DescribedField `v:"fields"`
	Blocks []string               `v:"blocks"` // where he is compared with others
}

const rowDescription = "description"

// CodeFields is the code of a description that has too many fields.
const CodeFields = "fields_invalid"

// described has a person compared with those who agree with him on a block of the
// policy. Of two descriptions the later one holds.
func (o *Operator) described(c operators.Context, e *event.IdentityDescribed) error {
	if err := check(e.Identifiers, 1); err != nil {
		return err
	}
	if len(e.Fields) > matching.MaxFields {
		return operators.Rejectf(CodeFields, "%d fields, at most %d", len(e.Fields), matching.MaxFields)
	}
	d, cause := o.open(c), c.Cause()
	d.together(e.Identifiers, c.EventTime(), cause.Source, cause.ID)
	if d.admits(c.EventTime(), false) {
		d.send(&event.MemberTold{Fact: &event.Fact{Kind: event.FactDescribed, Time: c.EventTime(), Source: cause.Source, ID: cause.ID}})
		now := &Description{Time: c.EventTime(), Source: cause.Source, ID: cause.ID, Fields: e.Fields}
		if before, known := o.descriptions.Get(c, rowDescription); !known || before.compare(now) < 0 {
			d.describe(now)
		}
	}
	return d.close()
}

// compare orders descriptions by time.
func (x *Description) compare(y *Description) int {
	return cmp.Or(cmp.Compare(x.Time, y.Time), cmp.Compare(x.Source, y.Source), cmp.Compare(x.ID, y.ID))
}

// describe tells the blocks what is known now, and those that are left that it is
// nothing any more.
func (d *desk) describe(now *Description) {
	if m := d.guards.Matching; m != nil {
		fields := policy.Described(m, now.Fields)
		for _, b := range policy.Blocks(m) {
			if key := b.Key(fields); key != "" {
				now.Blocks = append(now.Blocks, key)
			}
		}
	}
	before, _ := d.o.descriptions.Get(d.c, rowDescription)
	d.leaveBlocks(&before, now.Blocks, false)
	for _, block := range now.Blocks {
		d.o.Candidate.Emit(d.c, block, &event.CandidateTold{Identifier: d.c.Key(), Name: CustomerID(d.c.Key(), d.place.Erasures),
			Source: now.Source, ID: now.ID, Time: now.Time, Fields: now.Fields})
	}
	d.o.descriptions.Set(d.c, rowDescription, *now)
}

// leaveBlocks tells the blocks of a description, but for some, that it holds no more.
func (d *desk) leaveBlocks(x *Description, but []string, erased bool) {
	for _, block := range x.Blocks {
		if !slices.Contains(but, block) {
			d.o.Candidate.Emit(d.c, block, &event.CandidateTold{Identifier: d.c.Key(), Erased: erased})
		}
	}
}

// Alike is what one block says of two descriptions.
type Alike struct {
	Block    string             `v:"block"` // its key
	Evidence event.LinkEvidence `v:"evidence"`
	Certain  bool               `v:"certain"` // alike enough to be taken for one person
}

// matched hears how alike somebody is to this identifier's person. What a block has said
// before of both counts no more.
func (o *Operator) matched(c operators.Context, e *event.PairMatched) error {
	d := o.open(c)
	if d.place.Barred == "" && e.Other != "" {
		d.resemble(e.Other, e)
	} else if d.place.Barred == "" {
		for _, other := range rowsOf(c, o.partners) {
			d.resemble(other, e)
		}
	}
	return d.close()
}

func (d *desk) resemble(other string, e *event.PairMatched) {
	p, known := d.o.partners.Get(d.c, other)
	if !known && !d.room() {
		return
	}
	before := len(p.Alike)
	p.Alike = slices.DeleteFunc(slices.Clone(p.Alike), func(a Alike) bool { return a.Block == e.Block })
	if e.Evidence == nil && len(p.Alike) == before {
		return
	}
	if e.Evidence != nil {
		p.Alike = append(p.Alike, Alike{Block: e.Block, Evidence: *e.Evidence, Certain: e.Certain})
	}
	d.weigh(other, &p)
	if p.Told == nil && before == 0 && e.Evidence != nil && e.Evidence.Time > p.cut(RuleMatched) {
		d.send(&event.MemberTold{Likeness: &event.Likeness{Other: other, Name: e.Name}})
	}
	if len(p.Alike)+len(p.Ways)+len(p.Splits) == 0 {
		d.o.partners.Delete(d.c, other)
		d.o.Pair.Emit(d.c, other, &event.PairTold{Other: d.c.Key(), Parted: true})
		return
	}
	d.o.partners.Set(d.c, other, p)
	if !known {
		d.o.Pair.Emit(d.c, other, &event.PairTold{Other: d.c.Key(), Met: true})
		d.judge(other)
	}
}

// MatchBlock compares candidates. Its key is what they agree on: see [matching.Block].
//
// A block keeps a copy of what each of its candidates is described by, as keyed hashes.
// One that too many agree on says nothing of anybody, and is given up.
type MatchBlock struct {
	Told    operators.In[event.CandidateTold]
	Matched operators.Out[event.PairMatched] // to the identifier that keeps the links of both

	Policies operators.Broadcast[event.Policy]

	candidates operators.Table[event.CandidateTold] // row: identifier
	given      operators.Table[AbandonedBlock]      // one row
}

// AbandonedBlock is a block that too many agree on.
type AbandonedBlock struct {
	Time state.Time `v:"time"` // event time
}

const rowGiven = "given_up"

// Declare implements [operators.Operator].
func (o *MatchBlock) Declare(d *operators.Declaration) {
	o.candidates = operators.Keeps[event.CandidateTold](d, "candidates", operators.MaxRows(matching.MaxInBlock+1))
	o.given = operators.Keeps[AbandonedBlock](d, "given_up", operators.MaxRows(1))
	o.Policies = operators.Reads[event.Policy](d, "policies")
	o.Matched = operators.Emits[event.PairMatched](d, "pair.matched")
	o.Told = operators.On(d, "candidate.told", o.told)
}

func (o *MatchBlock) told(c operators.Context, e *event.CandidateTold) error {
	if _, given := o.given.Get(c, rowGiven); given {
		return nil
	}
	p := policy.Identity(c, o.Policies)
	model, one := operators.Scratch[matchModel](c).follow(p.Identity.Matching), *e
	one.Policy = p.Version
	before, known := o.candidates.Get(c, e.Identifier)
	changed := known && (before.Policy != one.Policy || !slices.Equal(before.Fields, e.Fields))
	is := model.described(e)
	o.candidates.Scan(c, "", func(key string, other *event.CandidateTold) bool {
		if key != e.Identifier {
			if now := model.judge(is, model.described(other)); now != differentPerson || changed {
				o.tell(c, e, other, now)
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
		o.giveUp(c)
	}
	return nil
}

// tell says how alike two are to the identifier that keeps the links of both. The
// evidence is the description that came last.
func (o *MatchBlock) tell(c operators.Context, a, b *event.CandidateTold, l likeness) {
	m := &event.PairMatched{Block: c.Key(), Certain: l == samePerson}
	if l != differentPerson {
		last := a
		if cmp.Or(cmp.Compare(b.Time, a.Time), cmp.Compare(b.Source, a.Source), cmp.Compare(b.ID, a.ID)) > 0 {
			last = b
		}
		m.Evidence = &event.LinkEvidence{Source: last.Source, ID: last.ID, Rule: RuleMatched, Time: last.Time}
	}
	if Keeps(b.Identifier, a.Identifier) {
		a, b = b, a
	}
	m.Other, m.Name = b.Identifier, b.Name
	o.Matched.Emit(c, a.Identifier, m)
}

// giveUp takes back all that the block has said.
func (o *MatchBlock) giveUp(c operators.Context) {
	var all []string
	o.candidates.Scan(c, "", func(key string, _ *event.CandidateTold) bool {
		all = append(all, key)
		return true
	})
	for _, key := range all {
		o.candidates.Delete(c, key)
		o.Matched.Emit(c, key, &event.PairMatched{Block: c.Key()})
	}
	o.given.Set(c, rowGiven, AbandonedBlock{Time: c.EventTime()})
}

// likeness is what a comparison says.
type likeness uint8

const (
	differentPerson likeness = iota
	similarPerson            // more likely one person than two
	samePerson               // as certain as the policy asks for
)

// matchModel is that of the policy which was in force last. Without one, all are different.
type matchModel struct {
	policy *event.MatchingModel
	*matching.Model
}

func (m *matchModel) follow(p *event.MatchingModel) *matchModel {
	if p == nil {
		*m = matchModel{}
	} else if p != m.policy {
		*m = matchModel{policy: p, Model: policy.Matching(p)}
	}
	return m
}

// described puts a description's fields in the model's order.
func (m *matchModel) described(c *event.CandidateTold) []matching.Value {
	if m.Model == nil || len(c.Fields) == 0 {
		return nil
	}
	return policy.Described(m.policy, c.Fields)
}

func (m *matchModel) judge(a, b []matching.Value) likeness {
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

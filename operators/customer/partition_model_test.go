package customer_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"

	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/identity/matching"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// happening is an outside event of a random set.
type happening struct {
	typ  string
	time state.Time
	id   string
	e    state.Visitable
}

const start = state.Time(1_780_308_000_000_000)

// randomSet makes persons with some identifiers each, and so many links: most are true,
// some are of two persons or of a thing that many share, and some are withdrawn.
func randomSet(r *rand.Rand, links int, moreTypes ...string) (set []happening) {
	types := append([]string{"loyalty", "phone", "email", "device", "cookie", "payment_token"}, moreTypes...)
	persons := 2 + links/4
	id := func(person int) event.Identifier {
		typ := types[r.IntN(len(types))]
		return event.Identifier{Type: typ, Value: fmt.Sprintf("~%s%04x%d~", typ[:2], (person*7919)%65536, r.IntN(2)), Authenticated: r.IntN(2) == 0}
	}
	add := func(typ string, e state.Visitable, t state.Time) {
		set = append(set, happening{typ: typ, time: t, id: fmt.Sprintf("%s-%d", typ, len(set)), e: e})
	}
	for range links {
		p := r.IntN(persons)
		t := start - state.Time(r.IntN(28*24))*state.Hour
		ids := []event.Identifier{id(p), id(p)}
		switch r.IntN(20) {
		case 0:
			ids[1] = id(r.IntN(persons))
		case 1:
			ids[1] = event.Identifier{Type: "device", Value: fmt.Sprintf("kiosk%d", r.IntN(2))}
		case 2:
			ids = append(ids, id(p))
		}
		if r.IntN(4) == 0 {
			add("identity.described", described(r, id(p), p), t)
		}
		rule := []string{"qr_scan", "login", "matched"}[r.IntN(3)]
		switch r.IntN(10) {
		case 0:
			add("identity.split", &event.IdentitySplit{Identifiers: ids, Rule: []string{"", rule}[r.IntN(2)]}, t)
		case 1, 2, 3:
			add("person.told", fact(r, ids, t, len(set)), t)
		default:
			add("identity.linked", &event.IdentityLinked{Identifiers: ids, Rule: rule, Authenticated: r.IntN(3) == 0}, t)
		}
		add("person.told", fact(r, []event.Identifier{id(p)}, t, len(set)), t)
	}
	return set
}

// described gives a person's name and date of birth. Some people move, and some share a name.
func described(r *rand.Rand, i event.Identifier, person int) *event.IdentityDescribed {
	say := func(n int) string {
		v := matching.Value{Exact: uint64(n)}
		return v.Pack()
	}
	return &event.IdentityDescribed{Identifiers: []event.Identifier{i}, Fields: []event.DescribedField{
		{Field: "name", Text: say(1 + person%7)}, {Field: "born", Text: say(1 + person)}, {Field: "city", Text: say(1 + r.IntN(3))}}}
}

// descriptions is a model in which date of birth and city make a match, and the date alone a
// review.
func descriptions() *event.MatchingModel {
	field := func(name string, equal, different int64) event.MatchingField {
		return event.MatchingField{Field: name, Equal: state.Decimal(equal) * state.One, Different: state.Decimal(different) * state.One}
	}
	return &event.MatchingModel{Prior: -10 * state.One, Certain: 7 * state.One, Blocks: []string{"born", "name+city", "city"},
		Fields: []event.MatchingField{field("name", 4, -4), field("born", 8, -8), field("city", 6, -1)}}
}

func fact(r *rand.Rand, ids []event.Identifier, t state.Time, n int) *event.ActivityRecorded {
	slices.SortFunc(ids, func(a, b event.Identifier) int { return identity.Compare(&a, &b) })
	kind := []string{event.FactVisitEnded, "sale.completed", "product.viewed"}[r.IntN(3)]
	return &event.ActivityRecorded{Identifiers: ids, Fact: event.Fact{Kind: kind, Time: t, Source: "story", ID: fmt.Sprint("f-", n),
		SKU: fmt.Sprint("S", r.IntN(9)), Quantity: 1, Amount: state.Decimal(r.IntN(100)) * state.One}}
}

// narrowPolicy is the default with windows that matter in the month that a set spans.
func narrowPolicy() *event.IdentityPolicy {
	p := policy.Default(policy.NameIdentity).Identity
	p.Limits = []event.IdentifierLimit{{Type: "phone", Most: 1, Within: 7 * state.Day}, {Type: "cookie", Most: 2, Within: 10 * state.Day}}
	p.SharedAbove, p.SharedWithin, p.MostTogether = 3, 7*state.Day, 12
	p.Matching = descriptions()
	return p
}

// plainValue is the default policy without tier slack.
func plainValue() *event.ValuePolicy {
	p := policy.Default(policy.NameValue).Value
	p.TierSlack = 0
	return p
}

// who is what is to be known of the customer whom an identifier stands for.
type who struct {
	customer          string
	visits, purchases int64
	index             state.Decimal
	stage             string
	last              state.Time
}

func whoOf(p *event.CustomerProfile) who {
	return who{p.Customer, p.Visits, p.Purchases, p.Value.Index, p.Value.Stage, p.Last}
}

// offline works out at once what a whole set says.
type offline struct {
	met   map[[2]string]state.Time // when the links of a pair begin
	ways  map[[2]string][]event.LinkEvidence
	cuts  map[[2]string][]event.LinkEvidence
	facts map[string][]*event.Fact
	said  map[string]*happening // of whom an identifier stands for, last
}

func (o *offline) pairOf(a, b event.Identifier) [2]string {
	if identity.Compare(&b, &a) < 0 {
		a, b = b, a
	}
	return [2]string{event.IdentifierKey(a), event.IdentifierKey(b)}
}

func (o *offline) link(ids []event.Identifier, ev event.LinkEvidence) {
	anchor := *identity.Anchor(ids)
	for _, i := range ids {
		if event.IdentifierKey(i) != event.IdentifierKey(anchor) {
			p := o.pairOf(anchor, i)
			o.ways[p] = append(o.ways[p], ev)
			if t, known := o.met[p]; !known || ev.Time < t {
				o.met[p] = ev.Time
			}
		}
	}
}

func (o *offline) take(h *happening) {
	switch e := h.e.(type) {
	case *event.IdentityLinked:
		o.link(e.Identifiers, event.LinkEvidence{Source: "story", ID: h.id, Rule: e.Rule, Time: h.time, Authenticated: e.Authenticated})
	case *event.IdentitySplit:
		for i := range e.Identifiers {
			for j := range i {
				p := o.pairOf(e.Identifiers[i], e.Identifiers[j])
				o.cuts[p] = append(o.cuts[p], event.LinkEvidence{Rule: e.Rule, Time: h.time})
			}
		}
	case *event.IdentityDescribed:
		key := event.IdentifierKey(e.Identifiers[0])
		o.facts[key] = append(o.facts[key], &event.Fact{Kind: h.typ, Time: h.time, Source: "story", ID: h.id})
		if last := o.said[key]; last == nil || cmp.Or(cmp.Compare(last.time, h.time), cmp.Compare(last.id, h.id)) < 0 {
			o.said[key] = h
		}
	case *event.ActivityRecorded:
		if len(e.Identifiers) > 1 {
			proved := !slices.ContainsFunc(e.Identifiers, func(i event.Identifier) bool { return !i.Authenticated })
			o.link(e.Identifiers, event.LinkEvidence{Source: "story", ID: e.Fact.ID, Rule: "together", Time: h.time, Authenticated: proved})
		}
		key := event.IdentifierKey(e.Identifiers[0])
		o.facts[key] = append(o.facts[key], &e.Fact)
	}
}

// shared finds identifiers that met too many persons.
func (o *offline) shared(p *event.IdentityPolicy) map[string]bool {
	met := map[[2]string][]state.Time{} // by identifier and the others' type
	for pair, t := range o.met {
		for i := range pair {
			if typ := identity.TypeOf(pair[1-i]); slices.Contains(p.Persons, typ) {
				met[[2]string{pair[i], typ}] = append(met[[2]string{pair[i], typ}], t)
			}
		}
	}
	shared := map[string]bool{}
	for at, times := range met {
		slices.Sort(times)
		for i := int(p.SharedAbove); i < len(times); i++ {
			if times[i]-times[i-int(p.SharedAbove)] <= p.SharedWithin {
				shared[at[0]] = true
			}
		}
	}
	return shared
}

// standing is the best evidence of a pair that was not withdrawn.
func (o *offline) standing(pair [2]string, alike *event.LinkEvidence, g *identity.Guards) (best *event.LinkEvidence) {
	if alike != nil && !slices.ContainsFunc(o.cuts[pair], func(s event.LinkEvidence) bool {
		return s.Time >= alike.Time && (s.Rule == "" || s.Rule == alike.Rule)
	}) {
		best = o.since(pair, alike)
	}
	type way struct {
		rule   string
		proved bool
	}
	done := map[way]bool{}
	for _, one := range o.ways[pair] {
		w := way{one.Rule, one.Authenticated}
		if done[w] {
			continue
		}
		done[w] = true
		first, last, cut := one, one.Time, state.Time(0)
		for _, ev := range o.ways[pair] {
			if ev.Rule != w.rule || ev.Authenticated != w.proved {
				continue
			}
			last = max(last, ev.Time)
			if g.Compare(&ev, &first) < 0 {
				first = ev
			}
		}
		for _, s := range o.cuts[pair] {
			if s.Rule == "" || s.Rule == w.rule {
				cut = max(cut, s.Time)
			}
		}
		if cut != 0 && last <= cut {
			continue
		}
		first.Time = max(first.Time, cut)
		if best == nil || g.Compare(&first, best) < 0 {
			best = &first
		}
	}
	return best
}

// since is evidence that counts from when what it says was withdrawn last.
func (o *offline) since(pair [2]string, ev *event.LinkEvidence) *event.LinkEvidence {
	one := *ev
	for _, s := range o.cuts[pair] {
		if s.Rule == "" || s.Rule == ev.Rule {
			one.Time = max(one.Time, s.Time)
		}
	}
	return &one
}

// alike finds out who is described alike, each with each.
func (o *offline) alike(p *event.IdentityPolicy, shared map[string]bool) map[[2]string]*event.LinkEvidence {
	var keys []string
	for key := range o.said {
		if !shared[key] {
			keys = append(keys, key)
		}
	}
	model, pairs := policy.DecodeModel(p.Matching), map[[2]string]*event.LinkEvidence{}
	fields := make([][]matching.Value, len(keys))
	for i, key := range keys {
		fields[i] = policy.OrderFields(p.Matching, o.said[key].e.(*event.IdentityDescribed).Fields)
	}
	for i, a := range keys {
		for j, b := range keys[:i] {
			x, y := o.said[a], o.said[b]
			if model.Compare(fields[i], fields[j]) < p.Matching.Certain {
				continue
			}
			if cmp.Or(cmp.Compare(x.time, y.time), cmp.Compare(x.id, y.id)) < 0 {
				x = y
			}
			pair := [2]string{a, b}
			if identity.OwnsLink(b, a) {
				pair = [2]string{b, a}
			}
			pairs[pair] = &event.LinkEvidence{Source: "story", ID: x.id, Rule: identity.RuleMatched, Time: x.time}
		}
	}
	return pairs
}

// answers says for each identifier whom it stands for.
func answers(set []happening, strict bool) map[string]who {
	o := &offline{met: map[[2]string]state.Time{}, ways: map[[2]string][]event.LinkEvidence{},
		cuts: map[[2]string][]event.LinkEvidence{}, facts: map[string][]*event.Fact{}, said: map[string]*happening{}}
	for i := range set {
		o.take(&set[i])
	}
	p := narrowPolicy()
	g, shared := identity.NewGuards(p), o.shared(p)
	var links []identity.Link
	linked := map[string]bool{}
	alike := o.alike(p, shared)
	for pair := range alike {
		if _, known := o.ways[pair]; !known {
			o.ways[pair] = nil
		}
	}
	for pair := range o.ways {
		if ev := o.standing(pair, alike[pair], g); ev != nil && !shared[pair[0]] && !shared[pair[1]] {
			links = append(links, identity.Link{A: pair[0], B: pair[1], Evidence: *ev, Strict: strict})
			linked[pair[0]], linked[pair[1]] = true, true
		}
	}
	var members []identity.Member
	for key, facts := range o.facts {
		if !shared[key] {
			linked[key] = true
			first := slices.MinFunc(facts, func(a, b *event.Fact) int { return int(a.Time - b.Time) })
			members = append(members, identity.Member{Key: key, Name: identity.CustomerID(key, 0), First: first.Time})
		}
	}
	for key := range linked {
		if o.facts[key] == nil {
			members = append(members, identity.Member{Key: key, Name: identity.CustomerID(key, 0)})
		}
	}
	customers, _ := identity.Partition(links, members, g)
	result, rules := map[string]who{}, profile.NewValueRules(&event.Policy{Name: policy.NameValue, Value: plainValue()})
	rules = rules.LegacyRules() // the rigs run at early levels
	for _, c := range customers {
		all := &profile.PartialProfile{}
		for _, key := range c.Members {
			for _, f := range o.facts[key] {
				all.AddFact(f, rules)
			}
		}
		p := profile.BuildProfile(c.ID, []*profile.PartialProfile{all}, start+rest, rules)
		w := whoOf(&p)
		for _, key := range c.Members {
			result[key] = w
		}
	}
	return result
}

package customer

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/profile"
	"anabranch.dev/state"
)

// Question asks for the customer whom an identifier stands for.
type Question struct {
	Identifier string `v:"identifier"` // its key
}

// View is what is known of a customer.
type View struct {
	Portrait    event.Portrait `v:"portrait"`
	Identifiers []string       `v:"identifiers"` // type and six digits
	Timeline    []event.Fact   `v:"timeline"`    // newest first
	Aliases     []string       `v:"aliases"`     // other ids that have been told of him
	Moved       string         `v:"moved"`       // he is at this home now, and nothing else is known here
}

func (o *Operator) answer(r operators.Reader, q *Question) (*View, error) {
	in := &view{o, r, profile.NewRules(policy.Value(r, o.Policies)), o.large.Stored(r, "")}
	m, here := o.members.Get(r, q.Identifier)
	if _, to, moved := in.next(q.Identifier, event.Wherever); !here && moved {
		return &View{Moved: to.Home}, nil
	}
	if !here || m.Erased || in.inTransition() {
		return nil, nil
	}
	list, id := in.customer(m.Customer), in.customerID(m.Customer)
	v := &View{Portrait: in.portrait(id, list)}
	in.agree(&v.Portrait)
	for i := range list {
		if list[i].Name == id {
			profile.Settle(&v.Portrait.Value, list[i].Tier, in.rules)
		} else if list[i].Into == id {
			v.Aliases = append(v.Aliases, list[i].Name)
		}
		v.Identifiers = append(v.Identifiers, identity.Short(list[i].key))
	}
	for _, key := range in.latestActive(list) {
		o.timeline.Scan(r, hold.Key(key), func(_ string, f *event.Fact) bool {
			v.Timeline = append(v.Timeline, *f)
			return true
		})
	}
	v.Timeline = arrange(v.Timeline)
	return v, nil
}

// maxTimelines is of how many identifiers timelines are read. Each of those that were active
// last has a fact that is newer than all of the others; twice as many leave room for facts that
// are not shown.
const maxTimelines = 2 * MaxTimeline

// latestActive lists the identifiers whose facts make up a customer's timeline, sorted.
func (v *view) latestActive(list []resident) (keys []string) {
	for i := range list {
		if list[i].Items > 0 {
			keys = append(keys, list[i].key)
		}
	}
	if len(keys) <= maxTimelines {
		return keys
	}
	newest := make(map[string]state.Time, len(keys))
	v.o.partials.Scan(v.r, "", func(key string, p *profile.Partial) bool {
		newest[key] = p.Newest
		return true
	})
	slices.SortFunc(keys, func(a, b string) int { return cmp.Or(cmp.Compare(newest[b], newest[a]), cmp.Compare(a, b)) })
	slices.Sort(keys[:maxTimelines])
	return keys[:maxTimelines]
}

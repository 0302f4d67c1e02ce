package customer_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// At the newest level, households get the same customers and ids in any order of arrival, in one and four groups, in
// small and large homes, and with crashes. The reference is a run in the order of event time, with small homes.
func TestHouseholdsInAnyOrder(t *testing.T) {
	seeds := tier.Pick(t, 2, 30, 100)
	bothKinds(t, func(t *testing.T, newPlan planMaker, stride int) {
		reference, plan := planOf(t), newPlan(t)
		for seed := 0; seed < seeds; seed += stride {
			t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
				r := rand.New(rand.NewPCG(uint64(seed), 6))
				set := newHouseholdLinks(r)
				for _, groups := range []int{1, 4} {
					r.Shuffle(len(set), func(i, j int) { set[i], set[j] = set[j], set[i] })
					differ := func(set []householdLink) string {
						sorted := slices.SortedFunc(slices.Values(set), compareLinkTimes)
						want := resolveLinks(t, reference, 1, seed, sorted)
						return describeDifferences(resolveLinks(t, plan, groups, seed, set), want)
					}
					if differ(set) != "" {
						small := shrinkFailure(set, func(set []householdLink) bool { return differ(set) != "" })
						t.Fatalf("%d groups, shrunk: %v\n%s", groups, small, differ(small))
					}
				}
			})
		}
	})
}

// householdLink is an event that links or splits identifiers.
type householdLink struct {
	hour            int
	kind            string // split, sale, or the rule of a link
	brand           string
	isAuthenticated bool
	keys            []string
}

func (l householdLink) String() string {
	return fmt.Sprintf("\nhour %d: %s %v brand=%q authenticated=%t", l.hour, l.kind, l.keys, l.brand, l.isAuthenticated)
}

func compareLinkTimes(a, b householdLink) int { return cmp.Compare(a.hour, b.hour) }

func newHouseholdLinks(r *rand.Rand) (set []householdLink) {
	shoppers := newShoppers(r)
	for hour := range 60 {
		s := pickOne(r, shoppers...)
		l := householdLink{hour: hour, kind: pickOne(r, "sale", "sale", "login", "qr_scan"), keys: s.pickKeys(r)}
		l.isAuthenticated = l.kind != "sale" && r.IntN(2) == 0
		switch n := r.IntN(12); {
		case n < 3:
			l.brand = pickOne(r, "brand0", "brand0", "brand1")
			account := fmt.Sprintf("account:%s-%s-%d", l.brand, s.name, r.IntN(2))
			l.keys = []string{pickOne(r, account, account, s.email), pickOne(r, s.email, s.common[1])}
		case n < 5:
			l.kind = "split"
			l.keys = []string{pickOne(r, s.own...), pickOne(r, slices.Concat(s.common, s.lookalike.own)...)}
		case n == 5:
			l.keys = []string{pickOne(r, s.own...), pickOne(r, s.lookalike.own...)}
		}
		l.keys = slices.Compact(l.keys)
		if len(l.keys) == 1 {
			l.kind = "sale"
		}
		set = append(set, l)
	}
	return set
}

func (l householdLink) buildEvent() happening {
	h := happening{id: fmt.Sprint("hour-", l.hour), time: start - 5*state.Day + state.Time(l.hour)*state.Hour}
	switch ids := parseKeys(l.brand, l.keys...); l.kind {
	case "split":
		h.typ, h.e = "identity.split", &event.IdentitySplit{Identifiers: ids}
	case "sale":
		sale := event.Fact{Kind: "sale.completed", Time: h.time, Source: "story", ID: h.id, SKU: "mug", Quantity: 1}
		h.typ, h.e = "person.told", &event.ActivityRecorded{Identifiers: identity.StrongestFirst(ids), Fact: sale}
	default:
		h.typ = "identity.linked"
		h.e = &event.IdentityLinked{Identifiers: ids, Rule: l.kind, Authenticated: l.isAuthenticated}
	}
	return h
}

// resolveLinks returns each identifier's exclusion or customer id.
func resolveLinks(t *testing.T, plan *topology.Plan, groups, seed int, set []householdLink) map[string]string {
	rig := newCrashingRig(t, plan, groups, uint64(seed))
	publish(t, rig.Rig, narrowPolicy())
	for _, l := range set {
		rig.sendEvent(l.buildEvent())
	}
	rig.finishWork()
	resolved := map[string]string{}
	for _, l := range set {
		for _, key := range l.keys {
			// An identifier whose links are all void is either unknown or a customer by itself.
			resolved[key] = cmp.Or(rig.findExclusion(key), find(t, rig.Rig, key).customer, identity.CustomerID(key, 0))
		}
	}
	return resolved
}

func describeDifferences(got, want map[string]string) string {
	var lines []string
	for key := range want {
		if got[key] != want[key] {
			lines = append(lines, fmt.Sprintf("%s = %s; want %s", key, got[key], want[key]))
		}
	}
	slices.Sort(lines)
	return strings.Join(lines, "\n")
}

package main

import (
	"fmt"
	"slices"
)

// resolution is the final result of identity resolution.
type resolution struct {
	profileOf map[identifier]string // absent if a lookup finds nobody
	purchases map[string][]string   // by event id, the profile of each copy
}

func newResolution() *resolution {
	return &resolution{profileOf: map[identifier]string{}, purchases: map[string][]string{}}
}

// mergeEverything joins all identifiers of each event, except placeholders.
func mergeEverything(events []*personEvent) *resolution {
	listLinked := func(e *personEvent) []identifier {
		return slices.DeleteFunc(slices.Clone(e.identifiers), func(id identifier) bool { return id.isPlaceholder })
	}
	sets := disjointSets[identifier]{}
	for _, e := range events {
		sets.joinSets(listLinked(e)...)
	}
	r := newResolution()
	for _, e := range events {
		for _, id := range listLinked(e) {
			r.profileOf[id] = sets.findRoot(id).value
			if e.isPurchase() {
				r.purchases[e.id] = []string{r.profileOf[id]}
			}
		}
	}
	return r
}

type fraction struct{ part, whole int }

func (f *fraction) addCase(isPart bool) {
	f.whole++
	if isPart {
		f.part++
	}
}

// share is 0 without cases, so that an empty measurement meets no target.
func (f fraction) share() float64 { return float64(f.part) / float64(max(1, f.whole)) }

func (f fraction) String() string { return fmt.Sprintf("%.4f (%d/%d)", f.share(), f.part, f.whole) }

// Kinds of mistakes.
const (
	mergedClose       = "Merged people: registered, and connected"
	mergedStrangers   = "Merged people: only a public identifier in common"
	purchaseLost      = "Purchases in no profile"
	purchaseRepeated  = "Purchases counted twice"
	purchaseMisplaced = "Purchases away from their personal identifiers"
	purchaseMixed     = "Purchases in a profile with somebody kept apart"
)

var mistakeKinds = []string{
	mergedClose, mergedStrangers, purchaseLost, purchaseRepeated, purchaseMisplaced, purchaseMixed,
}

const maxExamples = 100 // of each kind

// mistake is two people in one profile, or a purchase that is not in the right profile.
type mistake struct {
	people   []int
	purchase string
}

type score struct {
	// Of pairs of personal identifiers. precisionApart leaves out pairs of two people who are not kept apart.
	precisionApart, precision, recall fraction

	// Of purchases with a personal identifier.
	right       fraction
	rightEarly  fraction // of those that also name a public identifier, and arrived before it had its crowd
	rightUnique fraction // the profile has nobody else's personal identifier, kept apart or not

	mistakes map[string]int
	examples map[string][]mistake
}

// holding is the number of one person's personal identifiers in a profile.
type holding struct{ person, identifiers int }

type scorer struct {
	score
	evidence   *evidence
	resolution *resolution
	profiles   []string // in order of appearance
	holdings   map[string][]holding
}

func scoreResolution(ev *evidence, r *resolution) *score {
	s := &scorer{evidence: ev, resolution: r, holdings: map[string][]holding{}}
	s.mistakes, s.examples = map[string]int{}, map[string][]mistake{}
	for _, id := range ev.personal {
		if profile, ok := r.profileOf[id]; ok {
			s.addHolding(profile, ev.users[id][0])
		}
	}
	s.scorePairs()
	s.scorePurchases()
	return &s.score
}

func (s *scorer) addHolding(profile string, person int) {
	list := s.holdings[profile]
	if list == nil {
		s.profiles = append(s.profiles, profile)
	}
	if i := slices.IndexFunc(list, func(h holding) bool { return h.person == person }); i >= 0 {
		list[i].identifiers++
		return
	}
	s.holdings[profile] = append(list, holding{person: person, identifiers: 1})
}

func (s *scorer) recordMistake(kind, purchase string, people ...int) {
	s.mistakes[kind]++
	if s.mistakes[kind] <= maxExamples {
		s.examples[kind] = append(s.examples[kind], mistake{people: slices.Clone(people), purchase: purchase})
	}
}

func (s *scorer) scorePairs() {
	var right, wrong, wrongApart int
	for _, profile := range s.profiles {
		list := s.holdings[profile]
		for i, a := range list {
			right += a.identifiers * (a.identifiers - 1) / 2
			for _, b := range list[:i] {
				wrong += a.identifiers * b.identifiers
				if !s.evidence.keepsApart(a.person, b.person) {
					continue
				}
				wrongApart += a.identifiers * b.identifiers
				kind := mergedStrangers
				if s.evidence.sharing.areJoined(a.person, b.person) {
					kind = mergedClose
				}
				s.recordMistake(kind, "", a.person, b.person)
			}
		}
	}
	s.precision = fraction{right, right + wrong}
	s.precisionApart = fraction{right, right + wrongApart}
	s.recall.part = right
	seen := map[int]int{}
	for _, id := range s.evidence.personal {
		owner := s.evidence.users[id][0]
		s.recall.whole += seen[owner]
		seen[owner]++
	}
}

func (s *scorer) scorePurchases() {
	ev := s.evidence
	hasCrowd := map[identifier]bool{}
	for _, e := range ev.events {
		isEarly := false
		for _, id := range e.identifiers {
			if id.isPlaceholder || !ev.isPublic(id) {
				continue
			}
			if ev.users[id][ev.crowd-1] == e.person { // users are in order of arrival
				hasCrowd[id] = true
			}
			isEarly = isEarly || !hasCrowd[id]
		}
		if !e.isPurchase() || !slices.ContainsFunc(e.identifiers, ev.isPersonal) {
			continue
		}
		kind := s.judgePurchase(e)
		isRight := kind == ""
		s.right.addCase(isRight)
		s.rightUnique.addCase(isRight && len(s.holdings[s.resolution.purchases[e.id][0]]) == 1)
		if isEarly {
			s.rightEarly.addCase(isRight)
		}
		if !isRight {
			s.recordMistake(kind, e.id, e.person)
		}
	}
}

// judgePurchase returns the kind of mistake, or "" if the purchase is in the right profile.
func (s *scorer) judgePurchase(e *personEvent) string {
	profiles := s.resolution.purchases[e.id]
	findsProfile := func(id identifier) bool {
		return s.evidence.isPersonal(id) && s.resolution.profileOf[id] == profiles[0]
	}
	isKeptApart := func(h holding) bool { return s.evidence.keepsApart(e.person, h.person) }
	switch {
	case len(profiles) == 0:
		return purchaseLost
	case len(profiles) > 1:
		return purchaseRepeated
	case !slices.ContainsFunc(e.identifiers, findsProfile):
		return purchaseMisplaced
	case slices.ContainsFunc(s.holdings[profiles[0]], isKeptApart):
		return purchaseMixed
	}
	return ""
}

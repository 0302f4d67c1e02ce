package event_test

import (
	"slices"
	"testing"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
)

func TestConsentsInAnySpelling(t *testing.T) {
	grant := event.Consent{Purpose: "marketing", Granted: true, Time: 1}
	for name, c := range map[string]struct {
		list          []event.Consent
		before, after bool
	}{
		"purpose":       {[]event.Consent{grant, {Purpose: "Marketing", Time: 2}}, true, false},
		"medium":        {[]event.Consent{grant, {Purpose: "marketing", Medium: "E-Mail", Time: 1}}, true, false},
		"brand":         {[]event.Consent{grant, {Purpose: "marketing", Brand: "ACME", Time: 2}}, true, false},
		"dash":          {[]event.Consent{grant, {Purpose: "marketing", Medium: "-", Time: 2}}, true, false},
		"granted dash":  {[]event.Consent{{Purpose: "marketing", Medium: "-", Granted: true}}, false, false},
		"all media":     {[]event.Consent{grant, {Purpose: "marketing", Medium: "ALL", Time: 2}}, true, false},
		"any purpose":   {[]event.Consent{grant, {Purpose: "any", Brand: "*", Time: 2}}, true, false},
		"granted all":   {[]event.Consent{{Purpose: "all", Granted: true}}, false, false},
		"own word":      {[]event.Consent{grant, {Purpose: "analytics", Time: 2}}, true, true},
		"earlier grant": {[]event.Consent{{Purpose: "marketing", Time: 2}, {Purpose: "MARKETING", Granted: true, Time: 1}}, false, false},
		"later grant":   {[]event.Consent{{Purpose: "Marketing"}, grant}, true, true},
	} {
		for level, want := range map[uint8]bool{feature.Spellings - 1: c.before, feature.Spellings: c.after} {
			stored := event.ConsentsAt(level, c.list)
			shown := event.ConsentsAt(level, stored.AlignSpellings())
			if stored.AllowsMarketing("email", "Acme") != want || shown.AllowsMarketing("email", "Acme") != want {
				t.Errorf("%s at level %d: want %t of both %v and %v", name, level, want, stored, shown)
			}
		}
	}
}

func TestEverySpellingShowsTheLatestDecision(t *testing.T) {
	stored := []event.Consent{{Purpose: "Marketing", Time: 2}, {Purpose: "marketing", Granted: true, Time: 1}}
	want := []event.Consent{{Purpose: "Marketing", Time: 2}, {Purpose: "marketing", Time: 2}}
	if got := event.ConsentsAt(feature.Spellings, stored).AlignSpellings(); !slices.Equal(got, want) {
		t.Errorf("AlignSpellings() = %v; want %v", got, want)
	}
}

package reference

import (
	"slices"
	"testing"

	"anabranch.dev/operators/event"
)

func TestSearchFindsNames(t *testing.T) {
	for name, searches := range map[string]map[string]bool{
		"Men's Oxford T-Shirt": {"oxford": true, "SHIRT oxf": true, "t-shirt": true, "tshirt": true, "mens": true, "men’s": true, "navy": true,
			"ford": false, "oxford dress": false},
		"男士纯棉牛津纺衬衫2026款": {"衬衫": true, "棉": true, "牛津纺": true, "衬衫 纯棉": true, "2026": true, "衫衬": false, "女士衬衫": false},
		"Ｔ恤 Café Straße": {"t恤": true, "cafe": true, "CAFÉ": true, "STRASSE": true},
		"ΚΑΦΈΣ Чайник":   {"καφές": true, "ЧАЙНИК": true},
		"コーヒーカップ":        {"カップ": true, "ｺｰﾋｰ": true, "ガップ": false},
	} {
		has := listTerms(&event.Product{Name: name, Variant: []event.Attribute{{Name: "colour", Value: "Navy"}}})
		for search, want := range searches {
			terms := splitSearch(search)
			if got := len(terms) > 0 && !slices.ContainsFunc(terms, func(term string) bool { return !slices.Contains(has, term) }); got != want {
				t.Errorf("a search for %q, with the terms %q, finds %q = %v; want %v", search, terms, name, got, want)
			}
		}
	}
}

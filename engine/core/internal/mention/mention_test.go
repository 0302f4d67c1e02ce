package mention

import (
	"fmt"
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

func TestSetFindsFewAndManyNames(t *testing.T) {
	for _, count := range []int{1, fewNames, fewNames + 1, 200} {
		var names []string
		for i := range count {
			names = append(names, fmt.Sprint("<", i, ">"))
		}
		set := NewSet(names)
		for i := range count + 2 {
			if got := set.OccursIn(fmt.Append(nil, "about <", i, ">")); got != (i < count) {
				t.Errorf("with %d names OccursIn(<%d>) = %t", count, i, got)
			}
		}
	}
}

func TestFinderLooksAtWholeParts(t *testing.T) {
	isName := Finder(func(text string) bool { return text == "ann" || text == "a/b:c" })
	for text, want := range map[string]bool{"ann": true, "card:ann": true, "wallet/ann": true, "card:ann\x00card:bob": true,
		"a/b:c": true, "card:a/b:c": true, "": false, ":": false, "anna": false, "card:joann": false} {
		if got := isName.FindInText(text); got != want {
			t.Errorf("FindInText(%q) = %t; want %t", text, got, want)
		}
	}
	for want, value := range map[bool]state.Visitable{false: nil, true: &operators.DeadLetter{Fields: []operators.Field{{Value: "ann"}, {Value: "bob"}}}} {
		if got := isName.FindInValue(value, 1); got != want {
			t.Errorf("FindInValue(%+v) = %t; want %t", value, got, want)
		}
	}
}

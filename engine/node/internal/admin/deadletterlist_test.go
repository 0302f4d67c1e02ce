package admin

import (
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

func TestOldestLetters(t *testing.T) {
	found := oldestLetters{limit: 2}
	for _, at := range []state.Time{5, 2, 9, 7, 8, 6, 1} {
		found.add(&operators.DeadLetter{LogTime: at})
	}
	found.sortAndTrim()
	if l := found.letters; len(l) != 2 || l[0].LogTime != 1 || l[1].LogTime != 2 {
		t.Errorf("letters = %v; want those of times 1 and 2", l)
	}
}

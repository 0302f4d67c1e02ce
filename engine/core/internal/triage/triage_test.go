package triage

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
)

type letter struct{ code, eventType, id string }

func buildIndex(letters []letter) *Index {
	x := &Index{}
	for _, l := range letters {
		x.AddLetter(l.code, l.eventType, l.id)
	}
	return x
}

func TestOldestOfCommonestCodeAndTypeIsChosen(t *testing.T) {
	x := buildIndex([]letter{{"a", "x", "1"}, {"a", "x", "2"}, {"a", "x", "3"}, {"b", "x", "4"}, {"b", "y", "6"}, {"b", "y", "5"}, {"b", "z", "7"}})
	if got := x.ChooseLetter(); got != "5" {
		t.Errorf("ChooseLetter() = %s; want 5", got)
	}
}

func TestChoiceDoesNotDependOnHistory(t *testing.T) {
	random, x := rand.New(rand.NewPCG(1, 2)), &Index{}
	var kept []letter
	for n := range 2000 {
		l := letter{fmt.Sprint(random.IntN(4)), fmt.Sprint(random.IntN(4)), fmt.Sprintf("%04d", n)}
		x.AddLetter(l.code, l.eventType, l.id)
		kept = append(kept, l)
		random.Shuffle(len(kept), func(i, j int) { kept[i], kept[j] = kept[j], kept[i] })
		if got, want := x.ChooseLetter(), buildIndex(kept).ChooseLetter(); got != want {
			t.Fatalf("after letter %d ChooseLetter() = %s; a new index chooses %s", n, got, want)
		}
		if len(kept) > 12 {
			x.RemoveLetter(kept[0].code, kept[0].eventType, kept[0].id)
			kept = slices.Delete(kept, 0, 1)
		}
	}
}

package main

import "testing"

func TestScoreOfMergingEverything(t *testing.T) {
	// Two accounts and a guest share a laptop. Person 3 has an identifier that nothing links.
	events := parseSales("0 account:a email:a cookie:x; 1 account:b cookie:x; 2 email:c cookie:x; " +
		"3 email:d phone:d; 3 email:e; 3 cookie:d")
	s := scoreResolution(gatherEvidence(events, defaultCrowd), mergeEverything(events))
	got := [...]fraction{s.precisionApart, s.precision, s.recall, s.right, s.rightUnique}
	if want := [...]fraction{{2, 4}, {2, 7}, {2, 4}, {3, 5}, {2, 5}}; got != want {
		t.Errorf("scores = %v; want %v", got, want)
	}
}

func TestScoreOfWrongPurchases(t *testing.T) {
	events := parseSales("0 email:a phone:x; 1 email:b phone:x; 2 email:c phone:x; 0 email:a phone:x")
	r := &resolution{
		profileOf: map[identifier]string{parseIdentifier("email:a"): "A", parseIdentifier("email:b"): "B"},
		purchases: map[string][]string{"e0": {"A"}, "e1": {"A"}, "e3": {"A", "A"}},
	}
	s := scoreResolution(gatherEvidence(events, 3), r)
	for kind, want := range map[string]string{purchaseMisplaced: "e1", purchaseLost: "e2", purchaseRepeated: "e3"} {
		if got := s.examples[kind]; len(got) != 1 || got[0].purchase != want {
			t.Errorf("%s = %v; want %s", kind, got, want)
		}
	}
	if s.right != (fraction{1, 4}) || s.rightEarly != (fraction{1, 2}) {
		t.Errorf("right = %v, early = %v; want 1/4 and 1/2", s.right, s.rightEarly)
	}
}

package report

import (
	"cmp"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/customerstats"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
)

// This file has the measure of moves between lifecycle stages.

const (
	stageOfBrands  = "stages"
	limitOfLeaving = "A customer who is erased or merged into another customer moves to the phase called none."
	limitOfNoPlace = "These figures have no location. Days use the timezone that the actions policy had at the time " +
		"of counting, or UTC if it was unset."
)

var stageFlow = &measure{
	name: "stage-flow", help: "Customer transitions between lifecycle phases, for each brand",
	role: "customers", stage: stageOfBrands,
	dimensions: []dimension{byBrand, byFromStage, byToStage, byDay, byMonth}, usual: []dimension{byBrand, byFromStage, byToStage},
	figures:   []figure{newCount("moves", sumEvents, "Transitions since the cluster was created")},
	limits:    []string{limitOfLeaving, limitOfBrands},
	forBrands: true,
	begin:     beginStageFlow,
}

func beginStageFlow(s *scan, r operators.Reader) (readKey, error) {
	addMoves := func(r operators.Reader, day, from, to string, moves int64) {
		if moves != 0 { // all may have been taken back
			s.add(&fact{byBrand: findBrand(r), byDay: day, byFromStage: cmp.Or(from, noStage), byToStage: cmp.Or(to, noStage)},
				sumEvents.plus(moves))
		}
	}
	addDaily := func(r operators.Reader, f *customerstats.DailyFlow) {
		addMoves(r, reference.FormatDay(f.Day), f.From, f.To, f.Moves)
	}
	s.warnIfNoDefaultZone(r)
	if s.Brands != nil {
		s.warnIfNoRecords(r)
		s.limits = []string{limitOfLeaving, limitOfOwnRecords, limitOfLapses, limitOfNoPlace}
		return s.skipOtherBrands(readRows(s, "own_flows", addDaily)), nil
	}
	if s.usesDays() {
		s.limits = []string{limitOfLeaving, limitOfBrands, limitOfNoPlace}
	}
	undated := int64(0)
	s.finish = func() {
		s.warnIf(undated > 0 && s.usesDays(),
			"Transitions from before feature level 7 have no date, and are excluded from every period: %d.", undated)
	}
	readDaily := readRows(s, "daily_flows", addDaily)
	readUndated := readRows(s, "flows", func(r operators.Reader, f *customerstats.Flow) {
		undated += f.Customers
		addMoves(r, "", f.From, f.To, f.Customers)
	})
	return s.skipOtherBrands(func(r operators.Reader) error { return cmp.Or(readUndated(r), readDaily(r)) }), nil
}

// warnIfNoDefaultZone tells who asks for local days how figures without a place get them.
func (s *scan) warnIfNoDefaultZone(r operators.Reader) {
	s.warnIf(s.LocalDays && policy.FindDefaultZone(r, s.findPolicies()) == "",
		"Days are in UTC. Set timezone in the current actions policy. Later figures then use that zone.")
}

func (q *query) usesDays() bool { return q.uses(byDay) || q.uses(byMonth) || q.From+q.To != "" }

// findBrand returns the brand of a key of [stageOfBrands].
func findBrand(r operators.Reader) string {
	return strings.TrimPrefix(r.Key(), customerstats.BrandKey(""))
}

// skipOtherBrands reads only those keys of [stageOfBrands] that the question is about.
func (q *query) skipOtherBrands(read readKey) readKey {
	return func(r operators.Reader) error {
		if brand := findBrand(r); !q.hasBrand(brand) || cmp.Or(q.filters[byBrand], brand) != brand {
			return nil
		}
		return read(r)
	}
}

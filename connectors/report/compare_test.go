package report

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/state"
)

func TestEarlierPeriod(t *testing.T) {
	for _, c := range []struct{ compare, by, from, to, want string }{
		{ComparePrevious, "sku", "2026-11-09", "2026-11-15", "2026-11-02 2026-11-08"},
		{ComparePrevious, "sku", "2026-03-01", "2026-03-31", "2026-02-01 2026-02-28"},
		{ComparePrevious, "month", "2026-01-01", "2026-03-31", "2025-10-01 2025-12-31"},
		{ComparePrevious, "day", "2026-03-01", "2026-03-31", "2026-01-29 2026-02-28"},
		{CompareYear, "month", "2025-02-01", "2025-02-28", "2024-02-01 2024-02-29"},
		{CompareYear, "day", "2026-11-27", "2026-11-30", "2025-11-28 2025-12-01"}, // Friday to Monday in both
	} {
		q, err := checkQuestion(Question{Measure: "returns", By: []string{c.by}, From: c.from, To: c.to, Compare: c.compare})
		check(t, err)
		if earlier := q.askOfEarlierPeriod(); earlier.From+" "+earlier.To != c.want {
			t.Errorf("earlier period of %+v = %s to %s", c, earlier.From, earlier.To)
		}
	}
}

func TestComparisonIsRefused(t *testing.T) {
	for want, q := range map[string]Question{
		"needs both 'from' and 'to'": {Measure: "returns", From: "2026-11-01"},
		"has no day dimension":       {Measure: "scores"},
		"whole months":               {Measure: "returns", By: []string{"month"}, From: "2026-11-02", To: "2026-11-30"},
		"cannot filter by day":       {Measure: "returns", Filters: map[string]string{"month": "2026-11"}, From: "2026-11-01", To: "2026-11-30"},
		"no period before":           {Measure: "returns", From: "0001-01-01", To: "9999-12-31"},
	} {
		q.Compare = ComparePrevious
		if err := q.Validate(); !errors.Is(err, ErrQuestion) || !strings.Contains(err.Error(), want) {
			t.Errorf("Validate(%+v) = %v; want %q", q, err, want)
		}
	}
}

func TestComparisonJoinsRowsAndTotals(t *testing.T) {
	s := openShop(t) // on 2024-10-04
	complain := func(times int, sku string) {
		for range times {
			s.send("feedback.given", `"kind":"complaint","channel":"own_online","sku":%q`, sku)
		}
	}
	complain(4, "mug")
	complain(1, "hat")
	_, err := s.Step(state.Day)
	check(t, err)
	complain(3, "mug")
	complain(7, "cup")
	v := s.copyStages("statistics")

	a := s.compute(v, Question{Measure: "feedback", By: []string{"day", "sku"}, From: "2024-10-05", To: "2024-10-05", Compare: ComparePrevious})
	const want = "[[2024-10-05 cup 7 0 <nil>] [2024-10-05 hat 0 1 -1.00] [2024-10-05 mug 3 4 -0.25]] [[<nil> <nil> 10 5 1.00]]"
	if got := fmt.Sprint(a.Rows, a.Totals); got != want {
		t.Errorf("rows and totals = %s; want %s", got, want)
	}
	text, err := a.MarshalCSV()
	check(t, err)
	for _, part := range []string{"day,sku,feedback,feedback_before,feedback_change,notes", "Compared with 2024-10-04 to 2024-10-04.", "Total: feedback 10, feedback_before 5"} {
		if !strings.Contains(string(text), part) {
			t.Errorf("CSV = %s; want %q in it", text, part)
		}
	}
}

func TestTotalCountsCustomerOfTwoBrandsOnce(t *testing.T) {
	s := openShop(t)
	for _, brand := range []string{"north", "south"} {
		s.send("product.viewed", `"channel":"own_online","customer":[{"type":"cookie","value":"k"}],"sku":%q,"brand":%[1]q`, brand)
	}
	a := s.compute(s.copyStages(stageOfHomes, "identifier"), Question{Measure: "stages", By: []string{"brand"}})
	const want = "[[north interested 1 1.00] [south interested 1 1.00]] [[<nil> interested 1 1.00]]"
	if got := fmt.Sprint(a.Rows, a.Totals); got != want {
		t.Errorf("rows and totals = %s; want %s", got, want)
	}
}

func TestStageThatOnePeriodLacksHasNoShareOfIt(t *testing.T) {
	s := openShop(t)
	s.send("product.searched", `"channel":"own_online","customer":[{"type":"cookie","value":"a"}],"brand":"north","found":1`)
	_, err := s.Step(state.Day)
	check(t, err)
	s.send("product.viewed", `"channel":"own_online","customer":[{"type":"cookie","value":"b"}],"sku":"mug"`)
	a := s.compute(s.copyStages(stageOfHomes, "identifier"), Question{Measure: "stages", From: "2024-10-05", To: "2024-10-05", Compare: ComparePrevious})
	const want = "[[aware 0 1 -1.00 0.00 1.00] [interested 1 0 <nil> 1.00 0.00]]"
	if got := fmt.Sprint(a.Rows); got != want {
		t.Errorf("rows = %s; want %s", got, want)
	}
}

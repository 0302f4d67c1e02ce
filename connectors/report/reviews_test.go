package report

import (
	"fmt"
	"maps"
	"math/big"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	customerfeature "anabranch.dev/topology/retail/customers"
)

// sentReview is a review with its envelope.
type sentReview struct {
	id    string
	at    state.Time
	click event.Click
}

const reviewsBegin = 20_000 * state.Day

var reviewZones = map[string]string{"shanghai": "Asia/Shanghai", "seattle": "America/Los_Angeles", "": defaultZone}

// describeReviewed returns the product of an SKU. Both brands have the same styles, and the last SKU is no product.
func describeReviewed(sku string) event.Product {
	n := int(sku[len(sku)-1] - '0')
	if n == 9 {
		return event.Product{}
	}
	return event.Product{SKU: sku, Brand: []string{"A", "B"}[n%2], Style: fmt.Sprint("style-", n%3), Category: fmt.Sprint("category-", n/5)}
}

// makeReviews returns reviews that come late, twice, without a customer, and with scores that are none.
func makeReviews() (sent []sentReview) {
	r := rand.New(rand.NewPCG(71, 3))
	for i := range 600 {
		if i > 0 && r.IntN(8) == 0 {
			sent = append(sent, sent[r.IntN(len(sent))])
			continue
		}
		n := r.IntN(10)
		click := event.Click{SKU: fmt.Sprint("p", n), Location: []string{"shanghai", "seattle", "unknown", ""}[r.IntN(4)],
			Channel: []string{"own_online", "marketplace"}[r.IntN(2)], Score: r.Int64N(6), Brand: "what the sender says"}
		if n%2 == 1 && r.IntN(5) == 0 { // only one brand causes warnings
			click.Score = []int64{-3, 10, 1 << 62}[r.IntN(3)]
		}
		if r.IntN(2) == 0 {
			click.Customer = []event.Identifier{{Type: "cookie", Value: fmt.Sprint(r.IntN(20))}}
		}
		sent = append(sent, sentReview{fmt.Sprint(i), reviewsBegin - state.Time(r.Int64N(int64(40*state.Hour))), click})
	}
	return sent
}

func openReviewedShop(t *testing.T, groups int, sent []sentReview) *shop {
	plan := storytest.BuildPlan(t, &customerfeature.Feature{})
	rig, err := operatortest.NewRigOf(groups, plan, reviewsBegin)
	check(t, err)
	s := &shop{rig, t, plan}
	for location, zone := range reviewZones {
		if location != "" {
			s.send("location", `"location":%q,"timezone":%q`, location, zone)
		}
	}
	_, err = s.Tell("policy.published", newZonePolicy(defaultZone), operatortest.Envelope{})
	check(t, err)
	for n := range 9 {
		_, err := s.Tell("product", new(describeReviewed(fmt.Sprint("p", n))), operatortest.Envelope{})
		check(t, err)
	}
	for _, x := range sent {
		_, err := s.Tell("product.reviewed", &x.click, operatortest.Envelope{ID: "review-" + x.id, Time: x.at})
		check(t, err)
		_, err = s.Tell("product.viewed", &x.click, operatortest.Envelope{Time: x.at})
		check(t, err)
	}
	return s
}

// countReviews is the batch count: the figures by the values of some dimensions.
func countReviews(t *testing.T, sent []sentReview, by []string) map[string]string {
	scores, seen := map[string][]int64{}, map[string]bool{}
	for _, x := range sent {
		if seen[x.id] {
			continue
		}
		seen[x.id] = true
		zone, err := time.LoadLocation(reviewZones[x.click.Location])
		check(t, err)
		p, score, rating := describeReviewed(x.click.SKU), x.click.Score, fmt.Sprint(x.click.Score)
		if score < 1 || score > 100 {
			score, rating = 0, ""
		}
		values := map[string]string{"sku": x.click.SKU, "style": p.Style, "brand": p.Brand, "category": p.Category, "channel": x.click.Channel,
			"place": x.click.Location, "day": x.at.Wall().In(zone).Format(time.DateOnly), "rating": rating}
		var key []string
		for _, name := range by {
			key = append(key, values[name])
		}
		scores[fmt.Sprintf("%q", key)] = append(scores[fmt.Sprintf("%q", key)], score)
	}
	figures := map[string]string{}
	for key, all := range scores {
		var rated, sum int64
		var stars [101]int
		for _, score := range all {
			rated, sum = rated+min(score, 1), sum+score
			stars[score]++
		}
		mean := "none"
		if rated > 0 {
			mean = big.NewRat(sum, rated).FloatString(6)
		}
		figures[key] = fmt.Sprintln(len(all), rated, mean, stars[1:6])
	}
	return figures
}

func TestReviewsEqualABatchCount(t *testing.T) {
	sent := makeReviews()
	for _, groups := range []int{1, 4} {
		s := openReviewedShop(t, groups, sent)
		v := s.copyStages("reviews")
		total := s.compute(v, Question{Measure: "reviews", By: []string{Total}})
		for _, by := range [][]string{{"sku"}, {"brand", "style"}, {"category", "channel"}, {"place", "day"}, {"sku", "rating"}} {
			a := s.compute(v, Question{Measure: "reviews", By: by})
			got, n := map[string]string{}, len(by)
			for _, cells := range a.Rows {
				mean := "none"
				if exact, ok := new(big.Rat).SetString(fmt.Sprint(cells[n+2])); ok {
					mean = exact.FloatString(6)
				}
				got[fmt.Sprintf("%q", cells[:n])] = fmt.Sprintln(cells[n], cells[n+1], mean, cells[n+3:])
			}
			if want := countReviews(t, sent, by); !maps.Equal(got, want) {
				t.Errorf("%d groups, by %v = %v; want %v", groups, by, got, want)
			}
			if !slices.Equal(a.Totals[0][n:], total.Rows[0]) {
				t.Errorf("%d groups, totals by %v = %v; want %v", groups, by, a.Totals, total.Rows)
			}
		}
		if warnings := fmt.Sprint(total.Warnings); !strings.Contains(warnings, "count as not rated") || !strings.Contains(warnings, "group by rating") {
			t.Errorf("warnings = %s; want one of scores off the scale, and one of ratings without a column", warnings)
		}
	}
}

func TestReviewsOfABrandDependOnNoOther(t *testing.T) {
	all := makeReviews()
	own := slices.DeleteFunc(slices.Clone(all), func(x sentReview) bool { return describeReviewed(x.click.SKU).Brand != "A" })
	ask := func(sent []sentReview) *Answer {
		s := openReviewedShop(t, 4, sent)
		return s.compute(s.copyStages("reviews"), Question{Measure: "reviews", By: []string{"style", "day"}, Brands: []string{"A"}})
	}
	if among, alone := ask(all), ask(own); len(alone.Rows) == 0 || !reflect.DeepEqual(among, alone) {
		t.Errorf("among other brands = %+v; alone = %+v", among, alone)
	}
}

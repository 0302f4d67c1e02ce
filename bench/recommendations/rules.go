package main

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"anabranch.dev/internal/app/fit/neighbours"
)

const listLength = 10

// counts hold a number for each SKU.
type counts map[string]int64

// rankSKUs sorts the SKUs of the first counts, highest first. The others break ties.
func rankSKUs(by ...counts) []string {
	return slices.SortedFunc(maps.Keys(by[0]), func(a, b string) int {
		for _, n := range by {
			if n[a] != n[b] {
				return cmp.Compare(n[b], n[a])
			}
		}
		return cmp.Compare(a, b)
	})
}

// countBaskets returns in how many of known customers' baskets each SKU was since a time, and when last.
func countBaskets(baskets []neighbours.Basket, since time.Time) (times, last counts) {
	times, last = counts{}, counts{}
	for _, b := range baskets {
		for _, l := range b.Lines {
			if b.Customer != "" && !b.Time.Before(since) {
				times[l.SKU], last[l.SKU] = times[l.SKU]+1, b.Time.Unix()
			}
		}
	}
	return times, last
}

// fillList adds those of more that the customer has not bought.
func fillList(list, more []string, bought counts) []string {
	for i := 0; i < len(more) && len(list) < listLength; i++ {
		if bought[more[i]] == 0 {
			list = append(list, more[i])
		}
	}
	return list[:min(len(list), listLength)]
}

// result sums up one rule. A hit is a customer whose basket holds an item of the list.
type result struct {
	rule                     string
	customers, hits          int
	returning, returningHits int
	listed, bought, fresh    int // items for returning customers; fresh ones they had never bought
	won, lost                int // customers whom only the recommendations hit, and only this rule
}

// compareRules returns the recommendations first. The simple rules see each customer's whole history.
func compareRules(s *shop, data *sales) (results []result, err error) {
	histories := map[string][]neighbours.Basket{}
	for _, b := range data.past {
		histories[b.Customer] = append(histories[b.Customer], b)
	}
	ever, _ := countBaskets(data.past, time.Time{})
	month, _ := countBaskets(data.past, data.start.AddDate(0, 0, -30))
	week, _ := countBaskets(data.past, data.start.AddDate(0, 0, -7))
	bestEver, bestOfMonth, bestOfWeek := rankSKUs(ever), rankSKUs(month), rankSKUs(week)
	for name, basket := range findFirstBaskets(data.later, data.start.AddDate(0, 1, 0)) {
		ours, err := s.recommendItems(name, false)
		oursNew, errNew := s.recommendItems(name, true)
		if err := cmp.Or(err, errNew); err != nil {
			return nil, fmt.Errorf("recommend to %s: %w", name, err)
		}
		times, last := countBaskets(histories[name], time.Time{})
		for i, r := range []struct {
			name string
			list []string
		}{
			{"recommendations", ours},
			{"buy again, most often; ties by bestsellers", fillList(rankSKUs(times, month), bestOfMonth, times)},
			{"buy again, most often; ties by recency", fillList(rankSKUs(times, last), bestOfMonth, times)},
			{"buy again, most recent; ties by frequency, bestsellers", fillList(rankSKUs(last, times, month), bestOfMonth, times)},
			{"bestsellers of 7 days", fillList(nil, bestOfWeek, nil)},
			{"bestsellers of 30 days", fillList(nil, bestOfMonth, nil)},
			{"bestsellers of all time", fillList(nil, bestEver, nil)},
			{"recommendations with `only_new`", oursNew},
			{"bestsellers of 30 days, never bought", fillList(nil, bestOfMonth, times)},
		} {
			if i == len(results) {
				results = append(results, result{rule: r.name})
			}
			results[i].addCustomer(r.list, ours, basket, times)
		}
	}
	if len(results) == 0 {
		return nil, fmt.Errorf("no known customer bought in %s", data.start.Format("2006-01"))
	}
	return results, nil
}

func (r *result) addCustomer(list, ours []string, basket neighbours.Basket, before counts) {
	bought := countBought(list, basket)
	hit, ourHit := min(1, bought), min(1, countBought(ours, basket))
	r.customers, r.hits, r.won, r.lost = r.customers+1, r.hits+hit, r.won+max(0, ourHit-hit), r.lost+max(0, hit-ourHit)
	if len(before) > 0 {
		r.returning, r.returningHits = r.returning+1, r.returningHits+hit
		r.listed, r.bought, r.fresh = r.listed+len(list), r.bought+bought, r.fresh+len(fillList(nil, list, before))
	}
}

func countBought(list []string, basket neighbours.Basket) (n int) {
	for _, l := range basket.Lines {
		if slices.Contains(list, l.SKU) {
			n++
		}
	}
	return n
}

func printResults(results []result) {
	percent := func(n, of int) string { return fmt.Sprintf("%.1f %%", 100*float64(n)/float64(max(1, of))) }
	fmt.Printf("| rule | hit rate, all %d | won : lost | hit rate, %d returning | items bought | new items |\n|---|---|---|---|---|---|\n",
		results[0].customers, results[0].returning)
	for _, r := range results {
		fmt.Printf("| %s | %s | %d : %d | %s | %s | %s |\n", r.rule, percent(r.hits, r.customers), r.won, r.lost,
			percent(r.returningHits, r.returning), percent(r.bought, r.listed), percent(r.fresh, r.listed))
	}
}

package badday

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/operators"
	"anabranch.dev/operators/credit"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/statistics"
	"anabranch.dev/operators/statistics/journal"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/check"
	"anabranch.dev/topology/retail/credits"
	"anabranch.dev/topology/retail/customers"
	"anabranch.dev/topology/retail/ordering"
)

// check judges the day, once the cluster is at rest.
func (s *shop) check(f *sim.Final) []error {
	s.readRecords()
	for _, o := range s.orders {
		s.checkListed(o)
		s.checkUnlisted(o)
		s.checkStopped(o)
		s.ledger.closeOrder(o)
	}
	for _, number := range slices.Sorted(maps.Keys(s.changing)) {
		s.changing[number].checkEnd()
	}
	for at, units := range s.shelves {
		s.ledger.add(at.nameAccount(), units, 0)
	}
	for name, n := range s.alerts {
		s.ledger.add(name, n, 0)
		s.counts[name] += n
	}
	books := ledger{}
	s.sumRows(f, books)
	s.sumRecords(f, books)
	s.sumAnswers(f, books)
	s.compareBooks(books)
	s.checkCoupons(f)
	s.checkState(f)
	maps.Copy(f.Counts, s.counts)
	return s.errs
}

func (at shelf) nameAccount() string { return "stock of " + at.sku + " at " + at.location }

func narrow(wide state.WideDecimal) state.Decimal {
	amount, _ := wide.Narrow()
	return amount
}

// sumRows adds the stock, and the daily sums that reports show.
func (s *shop) sumRows(f *sim.Final, books ledger) {
	addShelf := func(sku string, row *inventory.Shelf) {
		account := shelf{sku, row.Location}.nameAccount()
		books.add(account, row.OnHand-row.Found, 0)
		books.add("incoming "+account, row.InTransit, 0)
		books.add("reserved "+account, row.Marks.Reserved, 0)
		if slices.Contains(clothes, sku) { // they never sell out
			books.add("missing "+account, row.Found, 0)
		}
	}
	for shard := range state.Shard(f.Config.Shards) {
		err := f.Groups[f.GroupOf(shard)].View.Rows(shard, func(id state.CellID, _ *state.Table, _ string, v state.Visitable) bool {
			switch row := v.(type) {
			case *inventory.Shelf:
				addShelf(id.Key, row)
			case *inventory.Shelves:
				for _, one := range row.List {
					addShelf(id.Key, one)
				}
			default:
				s.sumNetSales(v, books)
				for _, day := range statistics.ListSums(v) {
					books.add(nameReportRow(day.Statistic.Subject, day.Brand, day.Statistic.Location, day.Statistic.Origin), day.Count, narrow(day.Amount))
				}
			}
			return true
		})
		if err != nil {
			s.failf("read shard %d: %w", shard, err)
		}
	}
}

// sumNetSales adds what a page of the sales report has for the changing orders.
func (s *shop) sumNetSales(row state.Visitable, books ledger) {
	page, isPage := row.(*journal.Page)
	if !isPage {
		return
	}
	r := journal.NewReader(journal.AllTexts)
	for r.Reset(string(page.Packed)); r.NextEntry(); {
		if r.Entry.Kind.IsAboutFulfilment() || !strings.HasPrefix(r.Entry.Origin, changingOrigin) {
			continue
		}
		for _, l := range r.ReadLines() {
			if r.Entry.Kind == journal.Returned {
				l.Units, l.Amount = -l.Units, -l.Amount
			}
			books.add(nameNetSales(l.SKU, r.Entry.Origin), l.Units, l.Amount)
		}
	}
}

// sumRecords adds each sale's credit and the alerts about returns.
func (s *shop) sumRecords(f *sim.Final, books ledger) {
	for _, rec := range f.Records {
		switch e := rec.Payload.Value.(type) {
		case *event.CreditBooked:
			for _, entry := range e.Entries {
				if entry.Account != allSales {
					books.add(accountCredit+e.Sale, 0, entry.Amount)
				}
			}
		case *event.StockAlert:
			if strings.HasPrefix(e.Kind, "return") {
				books.add(e.Kind+" at "+e.Location, 1, 0)
			}
		case *operators.DeadLetter:
			s.checkDeadLetter(e)
		}
	}
}

// checkDeadLetter allows only the refusals of what moves no goods and no money, and may have crossed a change of its order.
func (s *shop) checkDeadLetter(e *operators.DeadLetter) {
	o, changing := s.byNumber[e.Key], s.changing[e.Key]
	isHarmless := slices.Contains([]string{"intervention_refused", "nothing_reserved", "reject_exceeds"}, e.Code)
	switch {
	case changing != nil && isHarmless:
	case changing != nil:
		s.failf("%s of %s is refused with %s: %v%s", e.Type, e.Key, e.Code, e.Fields, changing.story)
	case o == nil:
		s.failf("%s of %s is refused with %s: %v", e.Type, e.Key, e.Code, e.Fields)
	case !o.wasMoved || !isHarmless:
		s.failf("%s of %s is refused with %s: %v%s", e.Type, e.Key, e.Code, e.Fields, o.story)
	}
}

// sumAnswers adds the totals, the credit of all sales and the customers' values.
func (s *shop) sumAnswers(f *sim.Final, books ledger) {
	for _, t := range query[statistics.TotalsAnswer](s, f, ordering.StageTotals, "totals", currency, &statistics.TotalsQuestion{}).Outcomes {
		// These count the cluster's attempts, of which the shop has no knowledge of its own.
		if !slices.Contains([]string{"allocated", "backordered", "released"}, t.Outcome) {
			books.add(accountTotal+t.Outcome, t.Units, narrow(t.Amount))
		}
	}
	for _, c := range query[credit.AccountAnswer](s, f, credits.StageAccount, "account", allSales, &credit.AccountQuestion{}).Credit {
		books.add(accountCredit+allSales, 0, narrow(c.Amount))
	}
	var names []string
	for n := range buyers {
		names = append(names, nameBuyer(n))
	}
	for _, number := range slices.Sorted(maps.Keys(s.changing)) {
		names = append(names, s.changing[number].buyer)
	}
	for _, buyer := range names {
		key := event.IdentifierKey(identify(buyer)[0])
		home := query[identity.Status](s, f, customers.StageIdentifier, "place", key, &operators.NoQuestion{}).Home
		view := query[customer.View](s, f, customers.StageCustomer, "customer", home, &customer.Question{Identifier: key})
		books.add(accountSpending+buyer, 0, view.Profile.Value.Terms.Behaviour)
	}
}

// compareBooks wants every account equal to the millionth. Only a customer's value may be half a cent off, since it decays.
func (s *shop) compareBooks(books ledger) {
	for account := range s.ledger {
		books.add(account, 0, 0)
	}
	for _, account := range slices.Sorted(maps.Keys(books)) {
		got, want := books[account], s.ledger[account]
		var tolerance state.Decimal
		if strings.HasPrefix(account, accountSpending) {
			tolerance = state.One / 200
		}
		if got.units != want.units || max(got.amount-want.amount, want.amount-got.amount) > tolerance {
			s.failf("%s is %d units and %s; the ledger has %d and %s%s", account, got.units, got.amount, want.units, want.amount, s.tellOrders(account))
		}
	}
}

var changingNumber = regexp.MustCompile(`changing-\d+`)

// tellOrders returns the stories of the orders behind a sale's or a buyer's account.
func (s *shop) tellOrders(account string) (stories string) {
	for _, o := range s.orders {
		if account == accountCredit+o.sale || account == accountSpending+o.buyer {
			stories += o.story
		}
	}
	if o := s.changing[changingNumber.FindString(account)]; o != nil && !o.isStoryPrinted {
		o.isStoryPrinted = true
		stories += o.story
	}
	return stories
}

// checkState wants that orders and stock agree about what is held, and that nothing is oversold.
func (s *shop) checkState(f *sim.Final) {
	var views []check.View
	for i, g := range f.Groups {
		views = append(views, check.View{Reader: g.View, Shards: []state.Shard{core.GroupShard(f.Config.Shards, i)}})
	}
	for shard := range state.Shard(f.Config.Shards) {
		view := &views[f.GroupOf(shard)]
		view.Shards = append(view.Shards, shard)
	}
	violations, err := check.State(f.Plan, views, true)
	if err != nil || len(violations) > 0 {
		s.failf("state: %v (error: %v)", violations, err)
	}
}

// query asks the cluster at rest. If there is no answer, the run fails and an empty one stands in.
func query[A any](s *shop, f *sim.Final, stage, name, key string, question state.Visitable) *A {
	found, err := f.Groups[f.GroupOf(f.ShardOf(stage, key))].Core.Query(stage, name, key, question)
	answer, ok := any(found).(*A)
	if !ok {
		s.failf("query %s of %s has no answer (error: %v)", name, key, err)
		return new(A)
	}
	return answer
}

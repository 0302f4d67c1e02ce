package simload

import (
	"fmt"
	"maps"
	"slices"

	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/operators/credit"
	"anabranch.dev/operators/customer"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/credits"
	"anabranch.dev/topology/retail/customers"
)

// books is what the records of credit add up to.
type books struct {
	sales    map[string]map[accountRole]state.Decimal // without balances of 0
	accounts map[string]state.Decimal
	points   map[string]int64 // by employee
}

type accountRole struct{ account, role string }

// Check compares the records of a cluster at rest with what was sent, with the accounts, and with who is who in the end.
func (w *Credit) Check(f *sim.Final) (errs []error) {
	b := books{map[string]map[accountRole]state.Decimal{}, map[string]state.Decimal{}, map[string]int64{}}
	addUnits := func(order string, sign int64, parts []event.Part) {
		for _, p := range parts {
			w.sales[event.OrderSale(order)].units += sign * p.Quantity
		}
	}
	for _, rec := range f.Records {
		switch e := rec.Payload.Value.(type) {
		case *event.AllocationDecided:
			addUnits(e.Order, 1, e.Lines[0].Parts)
		case *event.AllocationReleased:
			addUnits(e.Order, -1, e.Lines[0].Parts)
		case *event.PointsBooked:
			if b.points[e.Staff] += e.Points; e.Points < 0 {
				f.Counts["points taken back"]++
			}
		case *event.CreditBooked:
			f.Counts["booked: "+e.Reason]++
			errs = append(errs, b.addBooking(e)...)
		}
	}
	for _, account := range slices.Sorted(maps.Keys(b.accounts)) {
		a, err := queryKey[*credit.AccountAnswer](f, credits.StageAccount, "account", account, &credit.AccountQuestion{})
		if err != nil || len(a.Credit) != 1 || a.Credit[0].Amount != b.accounts[account].Widen() {
			errs = append(errs, fmt.Errorf("account %s is %+v (%v); its entries sum to %s", account, a, err, b.accounts[account]))
		}
	}
	customerOf := map[event.Identifier]string{}
	errs = append(errs, checkStageRows(f, []string{customers.StageCustomer}, func(_ string, _ *state.Table, row string, v state.Visitable) error {
		if m, is := v.(*customer.Member); is {
			customerOf[event.IdentifierOf(row)] = m.Customer
		}
		return nil
	})...)
	return slices.Concat(errs, w.checkSales(f, &b, customerOf), w.checkPoints(f, &b, customerOf),
		findErasedPersons(f, nil, credits.StageLedger, credits.StageAccount, customers.StageCustomer))
}

// addBooking wants that a booking's entries sum to 0, and bring its sale to shares that sum to 1.
func (b *books) addBooking(e *event.CreditBooked) (errs []error) {
	if b.sales[e.Sale] == nil {
		b.sales[e.Sale] = map[accountRole]state.Decimal{}
	}
	var sum, whole state.Decimal
	sale, stated := b.sales[e.Sale], map[accountRole]state.Decimal{}
	for _, x := range e.Entries {
		if sum += x.Amount; x.Account != credit.AccountSales {
			sale[accountRole{x.Account, x.Role}] += x.Amount
			for _, account := range []string{x.Account, "department:" + x.Department, credit.AccountSales} {
				b.accounts[account] += x.Amount
			}
		}
	}
	maps.DeleteFunc(sale, func(_ accountRole, amount state.Decimal) bool { return amount == 0 })
	for _, x := range e.Shares {
		whole, stated[accountRole{x.Account, x.Role}] = whole+x.Share, x.Amount
	}
	if sum != 0 || len(e.Shares) > 0 && whole != state.One || !maps.Equal(sale, stated) {
		errs = append(errs, fmt.Errorf("the sum of credits is wrong: %+v leaves %v", *e, sale))
	}
	return errs
}

// checkSales wants each sale credited with what was kept of it, and its assisters to be those of the buyer's identifiers.
func (w *Credit) checkSales(f *sim.Final, b *books, customerOf map[event.Identifier]string) (errs []error) {
	for _, name := range slices.Sorted(maps.Keys(w.sales)) {
		s, sum, got, want := w.sales[name], state.Decimal(0), map[string]bool{}, map[string]bool{}
		for x, amount := range b.sales[name] {
			f.Counts["credited: "+x.role]++
			if sum += amount; x.role == event.CreditAssister {
				got[x.account] = true
			}
		}
		for _, h := range w.helps {
			if h.time <= s.time && customerOf[h.who] == customerOf[s.buyer] {
				want["staff:"+h.staff] = true
			}
		}
		switch {
		case sum != state.Decimal(s.units)*creditPrice:
			errs = append(errs, fmt.Errorf("the sum of credits of %s is %s, for %d units", name, sum, s.units))
		case isErased(s.buyer) && len(got) > 0:
			f.Counts["helped, bought and erased"]++
		case sum != 0 && customerOf[s.buyer] != "" && !maps.Equal(got, want):
			errs = append(errs, fmt.Errorf("%s of %s has the assisters %v; want %v", name, s.buyer.Value, got, want))
		}
	}
	return errs
}

// checkPoints wants a point for each guide, customer and day.
func (w *Credit) checkPoints(f *sim.Final, b *books, customerOf map[event.Identifier]string) (errs []error) {
	want, seen := map[string]int64{}, map[string]bool{}
	for _, h := range w.helps {
		if customerOf[h.who] == "" { // it has become shared, and what it had earned by then stays
			return nil
		}
		if once := fmt.Sprint(h.staff, customerOf[h.who], int64(h.time/state.Day)); !seen[once] {
			seen[once] = true
			want[h.staff]++
		}
	}
	for _, staff := range slices.Sorted(maps.Keys(want)) {
		if f.Counts["points compared"]++; b.points[staff] != want[staff] {
			errs = append(errs, fmt.Errorf("%s has %d points; want %d", staff, b.points[staff], want[staff]))
		}
	}
	return errs
}

package value

import (
	"cmp"
	"slices"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Line is one line of a purchase.
type Line struct {
	Customer string
	Time     state.Time
	Channel  string
	Category string // "" if it is not known
	Units    int64
	Paid     state.Decimal // for all units
}

func (l *Line) toFact() event.Fact {
	return event.Fact{Kind: "sale.completed", Time: l.Time, Channel: l.Channel, Category: l.Category, Quantity: l.Units, Amount: l.Paid}
}

func dayOf(t state.Time) int64 { return int64(t / state.Day) }

// SortLines sorts lines by customer and time.
func SortLines(lines []Line) {
	slices.SortStableFunc(lines, func(a, b Line) int {
		return cmp.Or(cmp.Compare(a.Customer, b.Customer), cmp.Compare(a.Time, b.Time))
	})
}

// Customer is the input of the models. Purchases on the same day count as one.
type Customer struct {
	Name     string
	Repeated int     // days of purchase after the first one
	Last     float64 // weeks from the first to the last
	Age      float64 // weeks from the first until the end
	Spent    float64 // on the repeated days
}

// SummariseCustomers summarises sorted lines up to and including day end.
func SummariseCustomers(lines []Line, end int64) (list []Customer) {
	first, last := int64(0), int64(0)
	for i := range lines {
		l := &lines[i]
		day := dayOf(l.Time)
		if day > end {
			continue
		}
		if len(list) == 0 || list[len(list)-1].Name != l.Customer {
			list = append(list, Customer{Name: l.Customer, Age: float64(end-day) / 7})
			first, last = day, day
		}
		c := &list[len(list)-1]
		if day > last {
			c.Repeated++
			last = day
		}
		if day > first {
			c.Last = float64(day-first) / 7
			c.Spent += float64(l.Paid) / float64(state.One)
		}
	}
	return list
}

// countPurchaseDays counts each customer's purchase days in (after, until].
func countPurchaseDays(lines []Line, customers []Customer, after, until int64) []float64 {
	days := make([]float64, len(customers))
	at, last := 0, int64(0)
	for i := range lines {
		for at < len(customers) && customers[at].Name < lines[i].Customer {
			at, last = at+1, 0
		}
		if at == len(customers) {
			break
		}
		if day := dayOf(lines[i].Time); customers[at].Name == lines[i].Customer && day > max(after, last) && day <= until {
			days[at]++
			last = day
		}
	}
	return days
}

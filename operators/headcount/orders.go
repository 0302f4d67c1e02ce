package headcount

import (
	"time"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Orders keeps how many orders named nobody, by day and channel. Its key is a location.
type Orders struct {
	Counted operators.In[event.OrdersCounted]

	days operators.Table[Day] // row: day/channel
}

// DaysKept is how long a day's counts are kept: a year and a month.
const DaysKept = 396

// Day is the orders of one day in one channel.
type Day struct {
	Day     string `v:"day"` // by UTC
	Channel string `v:"channel"`
	Orders  int64  `v:"orders"`
	Unnamed int64  `v:"unnamed"` // that named nobody
	Found   int64  `v:"found"`   // of these, whose they are has been found out
	Visits  int64  `v:"visits"`
}

// OrdersQuestion ("orders") asks for a location's orders.
type OrdersQuestion struct {
	Day     string `v:"day"`     // empty: all that are kept
	Channel string `v:"channel"` // empty: all
}

// OrdersAnswer answers an [OrdersQuestion]; rates are 0 to 1.
type OrdersAnswer struct {
	Days    []Day         `v:"days"`     // the oldest first
	AtOrder state.Decimal `v:"at_order"` // share of the orders that named nobody
	Now     state.Decimal `v:"now"`      // share of those of which nobody is known yet
	Bought  state.Decimal `v:"bought"`   // orders for each visit: the conversion
}

// Declare implements [operators.Operator].
func (o *Orders) Declare(d *operators.Declaration) {
	o.days = operators.Keeps[Day](d, "days", operators.Lifetime(DaysKept*state.Day))
	o.Counted = operators.On(d, "orders.counted", o.counted)
	operators.Answers(d, "orders", o.answer)
}

func (o *Orders) counted(c operators.Context, e *event.OrdersCounted) error {
	if err := event.CheckChannel(e.Channel); err != nil {
		return err
	}
	day := e.Time.Wall().Format(time.DateOnly)
	row := day + "/" + e.Channel
	sum, _ := o.days.Get(c, row)
	o.days.Set(c, row, Day{Day: day, Channel: e.Channel, Orders: sum.Orders + e.Orders, Unnamed: sum.Unnamed + e.Unnamed, Found: sum.Found + e.Found,
		Visits: sum.Visits + e.Visits})
	return nil
}

func (o *Orders) answer(r operators.Reader, q *OrdersQuestion) (*OrdersAnswer, error) {
	a, all := &OrdersAnswer{}, Day{}
	o.days.Scan(r, q.Day, func(_ string, d *Day) bool {
		if q.Channel == "" || q.Channel == d.Channel {
			a.Days = append(a.Days, *d)
			all.Orders, all.Unnamed, all.Found = all.Orders+d.Orders, all.Unnamed+d.Unnamed, all.Found+d.Found
			all.Visits += d.Visits
		}
		return true
	})
	if len(a.Days) == 0 {
		return nil, nil
	}
	a.AtOrder, a.Now = share(all.Unnamed, all.Orders), share(all.Unnamed-all.Found, all.Orders)
	a.Bought = share(all.Orders, all.Visits)
	return a, nil
}

func share(part, all int64) state.Decimal {
	if all <= 0 {
		return 0
	}
	return state.Decimal(part) * state.One / state.Decimal(all)
}

package customerstats

import (
	"time"

	"anabranch.dev/internal/lib/vocabulary"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// OrderCounts counts orders, anonymous orders and visits by day and channel. Its key is a
// location.
type OrderCounts struct {
	Counted operators.In[event.OrdersCounted] `name:"orders.counted" call:"addCounts"`

	Policies  operators.Broadcast[event.Policy]   `name:"policies"`
	Locations operators.Broadcast[event.Location] `name:"locations"`

	days operators.Table[OrderDay] `name:"days" lifetime:"RetentionDays*state.Day"` // row: day/channel

	ordersQuery operators.Query[OrdersQuestion, OrdersAnswer] `name:"orders" call:"queryOrders"`
}

// RetentionDays is how long [OrderCounts] keeps a day: a year and a month.
const RetentionDays = 396

// OrderDay is the orders of one day in one channel.
type OrderDay struct {
	Day        string `v:"day"` // in UTC, or in the location's `timezone` while the allocation policy says `local_days`
	Channel    string `v:"channel"`
	Orders     int64  `v:"orders"`
	Anonymous  int64  `v:"unnamed"`
	Identified int64  `v:"found"` // anonymous orders whose customer became known later
	Visits     int64  `v:"visits"`
}

// OrdersQuestion ("orders") asks for a location's orders.
type OrdersQuestion struct {
	Day     string `v:"day"`     // empty: all that are kept
	Channel string `v:"channel"` // empty: all
}

// OrdersAnswer answers an [OrdersQuestion]; rates are 0 to 1.
type OrdersAnswer struct {
	Days       []OrderDay    `v:"days"`     // the oldest first
	AtOrder    state.Decimal `v:"at_order"` // share of orders that were anonymous when placed
	Now        state.Decimal `v:"now"`      // share of orders that still are
	Conversion state.Decimal `v:"bought"`   // orders per visit
}

// lastDay is the row that was last counted in. Formatting a date costs as much as the rest of the call.
type lastDay struct {
	start        state.Time
	channel, row string
	days         policy.Calendar
}

func (o *OrderCounts) addCounts(c operators.Context, e *event.OrdersCounted) error {
	if err := event.CheckChannel(e.Channel); err != nil {
		return err
	}
	last, at := operators.Scratch[lastDay](c), e.Time
	if !e.IsCorrection() {
		at = last.days.DayOfOrders(c, o.Policies, o.Locations, c.Key(), at)
	}
	if start := at - at%state.Day; start != last.start || e.Channel != last.channel || start <= 0 {
		last.start, last.channel, last.row = start, e.Channel, at.Wall().Format(time.DateOnly)+"/"+e.Channel
	}
	row, day := last.row, last.row[:len(last.row)-len(e.Channel)-1]
	sum, _ := o.days.Get(c, row)
	o.days.Set(c, row, OrderDay{Day: day, Channel: e.Channel, Orders: sum.Orders + e.Orders, Anonymous: sum.Anonymous + e.Unnamed, Identified: sum.Identified + e.Found,
		Visits: sum.Visits + e.Visits})
	return nil
}

func (o *OrderCounts) queryOrders(r operators.Reader, q *OrdersQuestion) (*OrdersAnswer, error) {
	a, all := &OrdersAnswer{}, OrderDay{}
	o.days.Each(r, q.Day, func(_ string, d *OrderDay) {
		if q.Channel == "" || vocabulary.Equal(q.Channel, d.Channel) {
			a.Days = append(a.Days, *d)
			all.Orders, all.Anonymous, all.Identified = all.Orders+d.Orders, all.Anonymous+d.Anonymous, all.Identified+d.Identified
			all.Visits += d.Visits
		}
	})
	if len(a.Days) == 0 {
		return nil, nil
	}
	a.AtOrder, a.Now = shareOf(all.Anonymous, all.Orders), shareOf(all.Anonymous-all.Identified, all.Orders)
	a.Conversion = shareOf(all.Orders, all.Visits)
	return a, nil
}

func shareOf(part, all int64) state.Decimal {
	if all <= 0 {
		return 0
	}
	return state.Decimal(part) * state.One / state.Decimal(all)
}

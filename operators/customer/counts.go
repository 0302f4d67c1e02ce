package customer

import (
	"slices"
	"time"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// StageCounts counts customers who move between lifecycle stages. Its key is a [BrandKey].
//
// Homes report every change, including those from merges and splits. Counts only add up, so
// the order of arrival does not matter.
type StageCounts struct {
	Moved operators.In[event.StageMoved] `name:"stage.moved" call:"countMove"`

	flows operators.Table[Flow] `name:"flows" rows:"(len(event.Stages)+1)*len(event.Stages)"` // row: from>to

	stagesQuery operators.Query[StagesQuestion, StagesAnswer] `name:"stages" call:"queryStages"`
}

// BrandKey returns the key of a brand. The empty brand is the shop itself.
func BrandKey(brand string) string { return "brand/" + brand }

// CodeStage rejects an unknown stage.
const CodeStage = "stage_unknown"

// Flow is how many customers have gone from one stage to another.
type Flow struct {
	From      string `v:"from"`
	To        string `v:"to"`
	Customers int64  `v:"customers"`
}

// StagesQuestion ("stages") asks for the flow matrix of a brand.
type StagesQuestion struct{}

// Visit implements [state.Visitable]: a question has no fields.
func (*StagesQuestion) Visit(state.Visitor) {}

// StagesAnswer answers a [StagesQuestion].
type StagesAnswer struct {
	Stages []StageCount `v:"stages"` // the lowest first
	Flows  []Flow       `v:"flows"`
}

// StageCount is how many customers are in a stage.
type StageCount struct {
	Stage     string `v:"stage"`
	Customers int64  `v:"customers"`
}

func (o *StageCounts) countMove(c operators.Context, e *event.StageMoved) error {
	for _, stage := range [...]string{e.From, e.To} {
		if stage != "" && !slices.Contains(event.Stages, stage) {
			return operators.Rejectf(CodeStage, "stage %q is none of %v", stage, event.Stages)
		}
	}
	if e.From == e.To {
		return nil
	}
	row := e.From + ">" + e.To
	flow, _ := o.flows.Get(c, row)
	o.flows.Set(c, row, Flow{From: e.From, To: e.To, Customers: flow.Customers + 1})
	return nil
}

func (o *StageCounts) queryStages(r operators.Reader, _ *StagesQuestion) (*StagesAnswer, error) {
	a := &StagesAnswer{}
	for _, stage := range event.Stages {
		a.Stages = append(a.Stages, StageCount{Stage: stage})
	}
	o.flows.Each(r, "", func(_ string, f *Flow) {
		a.Flows = append(a.Flows, *f)
		for i := range a.Stages {
			switch a.Stages[i].Stage {
			case f.From:
				a.Stages[i].Customers -= f.Customers
			case f.To:
				a.Stages[i].Customers += f.Customers
			}
		}
	})
	if len(a.Flows) == 0 {
		return nil, nil
	}
	return a, nil
}

// StageMoves returns the differences between two lists of stages, both sorted by brand.
func StageMoves(before, now []event.BrandStage) (moves []event.StageMoved) {
	for len(before) > 0 || len(now) > 0 {
		switch {
		case len(before) > 0 && len(now) > 0 && before[0].Brand == now[0].Brand:
			if before[0].Stage != now[0].Stage {
				moves = append(moves, event.StageMoved{Brand: now[0].Brand, From: before[0].Stage, To: now[0].Stage})
			}
			before, now = before[1:], now[1:]
		case len(now) == 0 || len(before) > 0 && before[0].Brand < now[0].Brand:
			moves = append(moves, event.StageMoved{Brand: before[0].Brand, From: before[0].Stage})
			before = before[1:]
		default:
			moves = append(moves, event.StageMoved{Brand: now[0].Brand, To: now[0].Stage})
			now = now[1:]
		}
	}
	return moves
}

// OrderCounts counts orders, anonymous orders and visits by day and channel. Its key is a
// location.
type OrderCounts struct {
	Counted operators.In[event.OrdersCounted] `name:"orders.counted" call:"addCounts"`

	Policies  operators.Broadcast[event.Policy]   `name:"policies"`
	Locations operators.Broadcast[event.Location] `name:"locations"`

	days operators.Table[OrderDay] `name:"days" lifetime:"orderRetentionDays*state.Day"` // row: day/channel

	ordersQuery operators.Query[OrdersQuestion, OrdersAnswer] `name:"orders" call:"queryOrders"`
}

// orderRetentionDays is a year and a month.
const orderRetentionDays = 396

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
	days         countingDays
}

func (o *OrderCounts) addCounts(c operators.Context, e *event.OrdersCounted) error {
	if err := event.CheckChannel(e.Channel); err != nil {
		return err
	}
	last, at := operators.Scratch[lastDay](c), e.Time
	if !e.IsCorrection() {
		at = last.days.findDay(c, o.Policies, o.Locations, c.Key(), at)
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
		if q.Channel == "" || q.Channel == d.Channel {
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

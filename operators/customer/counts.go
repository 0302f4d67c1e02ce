package customer

import (
	"slices"
	"time"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// CodeStage is the code of a stage that there is not.
const CodeStage = "stage_unknown"

// StageCounts keeps the flow of customers between stages. Its key is a brand's [BrandKey].
//
// Whoever knows a customer tells of each change as it happens, also of those that a
// merge or a split makes. Everything adds up, so that the counts equal those over all
// customers at the same position of the log, in any order of arrival.
type StageCounts struct {
	Moved operators.In[event.StageMoved]

	flows operators.Table[Flow] // row: from>to
}

// BrandKey is the key of a brand; the shop itself has no name and a key too.
func BrandKey(brand string) string { return "brand/" + brand }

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

// StagesAnswer answers a [StagesQuestion]. Customers in a stage are those who came to it
// less those who left it.
type StagesAnswer struct {
	Stages []InStage `v:"stages"` // the lowest first
	Flows  []Flow    `v:"flows"`
}

// InStage is how many customers are in a stage.
type InStage struct {
	Stage     string `v:"stage"`
	Customers int64  `v:"customers"`
}

// Declare implements [operators.Operator].
func (o *StageCounts) Declare(d *operators.Declaration) {
	o.flows = operators.Keeps[Flow](d, "flows", operators.MaxRows((len(event.Stages)+1)*len(event.Stages)))
	o.Moved = operators.On(d, "stage.moved", o.moved)
	operators.Answers(d, "stages", o.answer)
}

func (o *StageCounts) moved(c operators.Context, e *event.StageMoved) error {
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

func (o *StageCounts) answer(r operators.Reader, _ *StagesQuestion) (*StagesAnswer, error) {
	a := &StagesAnswer{}
	for _, stage := range event.Stages {
		a.Stages = append(a.Stages, InStage{Stage: stage})
	}
	o.flows.Scan(r, "", func(_ string, f *Flow) bool {
		a.Flows = append(a.Flows, *f)
		for i := range a.Stages {
			switch a.Stages[i].Stage {
			case f.From:
				a.Stages[i].Customers -= f.Customers
			case f.To:
				a.Stages[i].Customers += f.Customers
			}
		}
		return true
	})
	if len(a.Flows) == 0 {
		return nil, nil
	}
	return a, nil
}

// OrderCounts keeps how many orders named nobody, by day and channel. Its key is a location.
type OrderCounts struct {
	Counted operators.In[event.OrdersCounted]

	days operators.Table[OrderDay] // row: day/channel
}

// OrderDaysKept is how long a day's counts are kept: a year and a month.
const OrderDaysKept = 396

// OrderDay is the orders of one day in one channel.
type OrderDay struct {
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
	Days    []OrderDay    `v:"days"`     // the oldest first
	AtOrder state.Decimal `v:"at_order"` // share of the orders that named nobody
	Now     state.Decimal `v:"now"`      // share of those of which nobody is known yet
	Bought  state.Decimal `v:"bought"`   // orders for each visit: the conversion
}

// Declare implements [operators.Operator].
func (o *OrderCounts) Declare(d *operators.Declaration) {
	o.days = operators.Keeps[OrderDay](d, "days", operators.Lifetime(OrderDaysKept*state.Day))
	o.Counted = operators.On(d, "orders.counted", o.counted)
	operators.Answers(d, "orders", o.answer)
}

func (o *OrderCounts) counted(c operators.Context, e *event.OrdersCounted) error {
	if err := event.CheckChannel(e.Channel); err != nil {
		return err
	}
	day := e.Time.Wall().Format(time.DateOnly)
	row := day + "/" + e.Channel
	sum, _ := o.days.Get(c, row)
	o.days.Set(c, row, OrderDay{Day: day, Channel: e.Channel, Orders: sum.Orders + e.Orders, Unnamed: sum.Unnamed + e.Unnamed, Found: sum.Found + e.Found,
		Visits: sum.Visits + e.Visits})
	return nil
}

func (o *OrderCounts) answer(r operators.Reader, q *OrdersQuestion) (*OrdersAnswer, error) {
	a, all := &OrdersAnswer{}, OrderDay{}
	o.days.Scan(r, q.Day, func(_ string, d *OrderDay) bool {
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

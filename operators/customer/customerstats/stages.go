package customerstats

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
)

// StageCounts counts customers who move between lifecycle stages, and sums their values. Its key is a [BrandKey].
//
// Homes report every change, including those from merges and splits. Counts only add up, so
// the order of arrival does not matter.
type StageCounts struct {
	Moved  operators.In[event.StageMoved] `name:"stage.moved" call:"countMove"`
	Valued operators.In[BrandValued]      `name:"brand.valued" call:"countValuation" since:"feature.BrandCustomers"`

	Policies operators.Broadcast[event.Policy] `name:"policies"`

	// A move is in one of these two: the first has those from before feature.DailyFlows.
	flows      operators.Table[Flow]      `name:"flows" rows:"(len(event.Stages)+1)*len(event.Stages)"` // row: from>to
	dailyFlows operators.Table[DailyFlow] `name:"daily_flows" rows:"maxDailyRows" opts:"piecemeal"`     // row: day, from>to

	// These follow from the brand's own records of its customers.
	ownFlows operators.Table[DailyFlow]  `name:"own_flows" rows:"maxDailyRows" opts:"piecemeal"` // row: day, from>to
	worth    operators.Table[DailyWorth] `name:"worth" rows:"maxDailyRows" opts:"piecemeal"`     // row: day, currency

	stagesQuery operators.Query[operators.NoQuestion, StagesAnswer] `name:"stages" call:"queryStages"`
}

// No limit: it is the room of a table, for all kinds of moves on every day of centuries.
const maxDailyRows = 2_000_000

// BrandKey returns the key of a brand. The empty brand is the shop itself.
func BrandKey(brand string) string { return "brand/" + brand }

// CodeStage rejects an unknown stage.
//
// Bug: A customer has an unknown lifecycle phase, its `stage`.
const CodeStage = "stage_unknown"

// Flow is how many customers have gone from one stage to another.
type Flow struct {
	From      string `v:"from"`
	To        string `v:"to"`
	Customers int64  `v:"customers"`
}

// DailyFlow is how often customers have gone from one stage to another on one day.
type DailyFlow struct {
	Day   int64  `v:"day"` // see [policy.Calendar.DayInDefaultZone]
	From  string `v:"from"`
	To    string `v:"to"`
	Moves int64  `v:"moves"`
}

// StagesAnswer is the flow matrix of a brand.
type StagesAnswer struct {
	Stages []StageCount `v:"stages"` // the lowest first
	Flows  []Flow       `v:"flows"`
}

// StageCount is how many customers are in a stage.
type StageCount struct {
	Stage     string `v:"stage"`
	Customers int64  `v:"customers"`
}

func checkStages(from, to string) error {
	for _, stage := range [...]string{from, to} {
		if stage != "" && !slices.Contains(event.Stages, stage) {
			return operators.Rejectf(CodeStage, "stage %q is none of %v", stage, event.Stages)
		}
	}
	return nil
}

func addFlow(c operators.Context, table operators.Table[DailyFlow], f DailyFlow) {
	b := operators.AppendRowNumber(make([]byte, 0, operators.RowKeyBytes), uint64(f.Day))
	row := string(append(append(append(b, f.From...), '>'), f.To...))
	if before := table.Stored(c, row); before != nil {
		f.Moves += before.Moves
	}
	table.Set(c, row, f)
}

func (o *StageCounts) countMove(c operators.Context, e *event.StageMoved) error {
	if err := checkStages(e.From, e.To); err != nil || e.From == e.To {
		return err
	}
	if c.Level() >= feature.DailyFlows {
		at := min(c.EventTime(), c.LogTime()) // never in the future, whatever a sender's clock says
		day := operators.Scratch[policy.Calendar](c).DayInDefaultZone(c, o.Policies, at)
		addFlow(c, o.dailyFlows, DailyFlow{Day: day, From: e.From, To: e.To, Moves: 1})
		return nil
	}
	row := e.From + ">" + e.To
	flow, _ := o.flows.Get(c, row)
	o.flows.Set(c, row, Flow{From: e.From, To: e.To, Customers: flow.Customers + 1})
	return nil
}

func (o *StageCounts) queryStages(r operators.Reader, _ *operators.NoQuestion) (*StagesAnswer, error) {
	a := &StagesAnswer{Flows: o.sumFlows(r)}
	for _, stage := range event.Stages {
		a.Stages = append(a.Stages, StageCount{Stage: stage})
	}
	for _, f := range a.Flows {
		for i := range a.Stages {
			switch a.Stages[i].Stage {
			case f.From:
				a.Stages[i].Customers -= f.Customers
			case f.To:
				a.Stages[i].Customers += f.Customers
			}
		}
	}
	if len(a.Flows) == 0 {
		return nil, nil
	}
	return a, nil
}

// sumFlows returns those of all days, in the order of their rows.
func (o *StageCounts) sumFlows(r operators.Reader) (sums []Flow) {
	o.flows.Each(r, "", func(_ string, f *Flow) { sums = append(sums, *f) })
	o.dailyFlows.Scan(r, "", func(_ string, f *DailyFlow) bool {
		at, known := slices.BinarySearchFunc(sums, f, func(sum Flow, f *DailyFlow) int {
			return cmp.Or(cmp.Compare(sum.From, f.From), cmp.Compare(sum.To, f.To))
		})
		if !known {
			sums = slices.Insert(sums, at, Flow{From: f.From, To: f.To})
		}
		sums[at].Customers += f.Moves
		return true
	})
	return sums
}

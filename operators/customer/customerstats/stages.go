package customerstats

import (
	"slices"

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
//
// Bug: A customer has an unknown lifecycle phase, its `stage`.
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

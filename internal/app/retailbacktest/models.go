package retailbacktest

import (
	"anabranch.dev/engine/archive/backtest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/action/response"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail/customers"
)

// A trial's own offers never reached a customer, so their lack of responses means nothing. Trials therefore predict with
// history's response models. A rule that history never ran has no model, and keeps its prior.

// recordedModels gives trials the models of history.
//
// History applies each entry first, and that entry may change a model. So a trial that reads a model for the same trigger
// as history gets exactly what history got. For any other trigger it gets the model as it is after the entry.
type recordedModels struct {
	stage    *topology.Stage // of history's plan
	operator *action.Operator
	cores    backtest.Cores // of history; nil until a step has ended
	reads    map[modelRead][]*response.Model
	taken    map[trialRead]int // how many of those reads each trial has repeated
}

type modelRead struct{ customer, kind, source, id, key string }

type trialRead struct {
	trial int
	read  modelRead
}

func shareRecordedModels(b *backtest.Backtest) {
	stage := b.Plan.Stage(customers.StageAction)
	m := &recordedModels{stage: stage, operator: stage.Operator.(*action.Operator),
		reads: map[modelRead][]*response.Model{}, taken: map[trialRead]int{}}
	for i, trial := range b.Trials {
		own := trial.Plan.Stage(customers.StageAction).Operator.(*action.Operator)
		own.FindModel = func(r operators.Reader, trigger *event.Fact, key string) *response.Model {
			return m.repeatRead(trialRead{i, describeRead(r, trigger, key)}, own.Models.Get(r, key))
		}
	}
	b.Observers = append(b.Observers, backtest.Observer{Fork: m.beginRecording, Step: m.endStep})
}

func describeRead(r operators.Reader, trigger *event.Fact, key string) modelRead {
	return modelRead{r.Key(), trigger.Kind, trigger.Source, trigger.ID, key}
}

func (m *recordedModels) beginRecording(state.Time) error {
	m.operator.FindModel = func(r operators.Reader, trigger *event.Fact, key string) *response.Model {
		model, read := m.operator.Models.Get(r, key), describeRead(r, trigger, key)
		m.reads[read] = append(m.reads[read], model)
		return model
	}
	return nil
}

func (m *recordedModels) endStep(s *backtest.Step) error {
	m.cores = s.History.Cores
	clear(m.reads)
	clear(m.taken)
	return nil
}

// repeatRead returns the model for a trial. own is the trial's, which is history's only as long as no step has ended.
func (m *recordedModels) repeatRead(t trialRead, own *response.Model) (model *response.Model) {
	if recorded := m.reads[t.read]; len(recorded) > 0 {
		model = recorded[min(m.taken[t], len(recorded)-1)]
		m.taken[t]++
		return model
	}
	if m.cores == nil {
		return own
	}
	m.cores.Any().ReadKey(m.stage, t.read.customer, func(r operators.Reader) {
		model = m.operator.Models.Get(r, t.read.key)
	})
	return model
}

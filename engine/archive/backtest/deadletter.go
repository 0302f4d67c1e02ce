package backtest

import (
	"anabranch.dev/engine/core"
	"anabranch.dev/operators"
)

// letterIDs finds a trial's dead letter for a recorded redrive or dismissal. A shard numbers its dead letters, so one
// more or less changes the ids of all later ones.
type letterIDs struct {
	// Both have the trial's id by history's, where they differ. It is "" for a letter that the trial does not have.
	newer, older map[string]string
	unpaired     int // redrives of such letters
}

// lettersPerMap bounds the memory. A shard, too, keeps only its latest dead letters.
const lettersPerMap = 100_000

// failure is what a dead letter is about.
type failure struct {
	cause           operators.Cause
	stage, typ, key string
}

func failureOf(r *operators.Record) failure {
	l := r.Payload.Value.(*operators.DeadLetter)
	return failure{l.Cause, l.Stage, l.Type, l.Key}
}

// pairLetters takes the records of one step.
func (ids *letterIDs) pairLetters(recorded, own []*operators.Record) {
	owned := map[failure][]string{}
	for _, r := range own {
		if r.Topic == core.DeadLetterTopic {
			owned[failureOf(r)] = append(owned[failureOf(r)], r.ID)
		}
	}
	for _, r := range recorded {
		if r.Topic != core.DeadLetterTopic {
			continue
		}
		id := ""
		if same := owned[failureOf(r)]; len(same) > 0 {
			id, owned[failureOf(r)] = same[0], same[1:]
		}
		if id == r.ID {
			continue
		}
		if ids.newer == nil || len(ids.newer) == lettersPerMap {
			ids.newer, ids.older = map[string]string{}, ids.newer
		}
		ids.newer[r.ID] = id
	}
}

func (ids *letterIDs) translateControl(k core.Control) *core.Control {
	id, differs := ids.newer[k.DeadLetter]
	if !differs {
		id, differs = ids.older[k.DeadLetter]
	}
	if !differs {
		return &k
	}
	if id == "" && k.Kind == core.ControlRedrive { // a dismissal has nothing left to do
		ids.unpaired++
	}
	k.DeadLetter = id
	return &k
}

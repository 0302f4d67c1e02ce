package rehearsal

import (
	"errors"
	"reflect"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Stage is what a rehearsal needs of an operator.
type Stage struct {
	Inputs []*operators.InPort // each for another type of event
	// Reply, if set, gets each message that a row has sent. It stands in for another stage whose answer later rows need.
	Reply func(c operators.Context, sent operators.Emitted) error
}

// Run answers a question for the reader's key.
func Run(r operators.Reader, q *Question, stage Stage) *Answer {
	c, answer := newCall(r, q), &Answer{Outcomes: make([]Outcome, len(q.Rows))}
	for i := range q.Rows {
		c.beginRow(q.Rows[i].Time)
		err := stage.applyRow(c, q.Rows[i].Event.unwrap())
		answer.Outcomes[i] = describeOutcome(err, operators.LevelOf(r))
		if err == nil || errors.Is(err, operators.ErrDuplicateNoted) {
			answer.Published = append(answer.Published, c.published...)
		} else {
			c.Rollback()
		}
	}
	answer.Read = c.read
	return answer
}

func (s *Stage) applyRow(c *call, e state.Visitable) (err error) {
	defer func() {
		switch p := recover().(type) {
		case nil:
		case *state.Fault:
			panic(p)
		default:
			err = &operators.Rejection{Code: operators.CodeOperatorPanic}
		}
	}()
	at := slices.IndexFunc(s.Inputs, func(in *operators.InPort) bool { return reflect.TypeOf(in.New()) == reflect.TypeOf(e) })
	if at < 0 {
		return &operators.Rejection{Code: operators.CodeUnknownType}
	}
	if err := s.Inputs[at].Handle(c, e); err != nil || s.Reply == nil {
		return err
	}
	for _, sent := range c.Emitted {
		if err := s.Reply(c, sent); err != nil {
			return err
		}
	}
	return nil
}

func describeOutcome(err error, level uint8) Outcome {
	switch {
	case err == nil:
		return Outcome{}
	case errors.Is(err, operators.ErrDuplicate), errors.Is(err, operators.ErrDuplicateNoted):
		return Outcome{IsDuplicate: true}
	}
	outcome := Outcome{Code: operators.CodeOf(err)}
	if r, ok := errors.AsType[*operators.Rejection](err); ok {
		outcome.Detail = r.DetailAt(level)
	}
	return outcome
}

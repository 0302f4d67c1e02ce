package calibration

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Surveyor runs the surveys, one at a time. It has a key in each shard, which asks the homes there and then passes
// the survey on. The first of them is [Key].
//
// A shard is a fair sample of the homes, but a part of one is not, since keys are sorted by the type of their
// identifier. So a survey that has seen enough ends only with its shard.
type Surveyor struct {
	Requested operators.In[Request] `name:"survey.requested" call:"planSurvey" since:"feature.CalibratedChance"`
	Passed    operators.In[Survey]  `name:"survey.passed" call:"beginShard" since:"feature.CalibratedChance"`
	Answered  operators.In[Tally]   `name:"survey.answered" call:"addAnswer" since:"feature.CalibratedChance"`
	Ended     operators.In[Survey]  `name:"survey.ended" call:"endSurvey" since:"feature.CalibratedChance"`

	Ask    operators.Out[Question] `name:"survey.asked"`  // to each home
	PassOn operators.Out[Survey]   `name:"survey.passed"` // to the key in the next shard
	End    operators.Out[Survey]   `name:"survey.ended"`  // to [Key]

	Policies  operators.Broadcast[event.Policy] `name:"policies"`
	Published operators.Publication[Status]     `name:"chance_calibration" since:"feature.CalibratedChance"`

	status     operators.Table[Status]   `name:"status" rows:"1"`
	progress   operators.Table[Progress] `name:"progress" rows:"1" erase:"by_handler"` // names a home only until the next step
	beginTimer operators.Timer           `name:"begin" call:"beginSurvey"`
	steps      operators.Steps           `name:"step" call:"continueShard" bound:"homesPerStep" pace:"paceSurvey"`

	HomeStage string // the name of the stage of homes in the plan
}

// Survey is what a survey has found so far.
type Survey struct {
	Begun      state.Time `v:"begun"`
	Model      Model      `v:"model"`
	ShardsDone int64      `v:"shards_done"`
	Homes      int64      `v:"homes"`
	Tally      Tally      `v:"tally"`
}

// Progress is how far a survey has come in one shard.
type Progress struct {
	Survey Survey `v:"survey"`
	Next   string `v:"next"` // the key of a home, or "" once all have been asked
}

// Question asks a home for the [Tally] of its customers. A home without a case does not answer.
type Question struct {
	Surveyor string     `v:"surveyor"` // the key that takes the answer
	Until    state.Time `v:"until"`    // only the days before this one count
	Model    Model      `v:"model"`
}

const (
	// The pace of a survey leaves most of a group's time to decisions.
	homesPerStep = 16
	stepPause    = 16 * state.Millisecond

	// Either ends a survey. A step still costs more in a large cluster, since listing keys passes all that the shard has in memory.
	enoughCases = 100_000
	enoughHomes = 200_000
)

// paceSurvey differs from the tag pause only below feature.UnpausedWalks, where surveys already skipped it.
func paceSurvey(c operators.Context) state.Time { return operators.NextStepAfter(c, stepPause) }

func (o *Surveyor) beginShard(c operators.Context, e *Survey) error {
	o.askHomes(c, Progress{Survey: *e})
	o.steps.Start(c, "")
	return nil
}

// askHomes makes one step. The homes are in the same shard, so their answers come before the next.
func (o *Surveyor) askHomes(c operators.Context, p Progress) {
	homes, next := o.steps.WalkKeys(c, o.HomeStage, p.Next)
	p.Next = next
	question := &Question{Surveyor: c.Key(), Until: p.Survey.Begun, Model: p.Survey.Model}
	for _, home := range homes {
		o.Ask.Emit(c, home, question)
	}
	p.Survey.Homes += int64(len(homes))
	o.progress.Set(c, "", p)
}

func (o *Surveyor) addAnswer(c operators.Context, e *Tally) error {
	p, isHere := o.progress.Get(c, "")
	if !isHere { // a move of the shard has delayed the answer, and the sample does without it
		return nil
	}
	p.Survey.Tally = addTallies(p.Survey.Tally, *e)
	o.progress.Set(c, "", p)
	return nil
}

func (o *Surveyor) continueShard(c operators.Context, _ string) (operators.Progress, error) {
	p, _ := o.progress.Get(c, "")
	if p.Next != "" {
		o.askHomes(c, p)
		return operators.More(""), nil
	}
	o.progress.Delete(c, "")
	s := &p.Survey
	s.ShardsDone++
	next := operators.FindNextShard(c, s.ShardsDone)
	if next == "" || s.Homes >= enoughHomes || sumBands(s.Tally.Bands).Cases >= enoughCases {
		o.End.Emit(c, Key, s)
		return operators.Done(), nil
	}
	o.PassOn.Emit(c, next, s)
	return operators.Done(), nil
}

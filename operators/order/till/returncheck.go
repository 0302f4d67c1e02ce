package till

import (
	"errors"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// ReturnQuestion asks what a receipt would answer to a return; the key is a [ReceiptKey].
type ReturnQuestion struct {
	Claim ReturnClaimed `v:"claim"`
	Now   state.Time    `v:"now"` // see [operators.NewDryRun]
}

// ReturnVerdict says why a return would not be recorded against its sale at once. It is empty if it would be.
type ReturnVerdict struct {
	Code   string `v:"code"`
	Detail string `v:"detail"`
}

// JudgeReturn turns a handler's result into a verdict. A repeat is no fault, because its sender may have lost an answer.
func JudgeReturn(r operators.Reader, err error) (ReturnVerdict, error) {
	if refusal, isRefused := errors.AsType[*operators.Rejection](err); isRefused {
		return ReturnVerdict{Code: refusal.Code, Detail: refusal.DetailAt(operators.LevelOf(r))}, nil
	}
	if errors.Is(err, operators.ErrDuplicate) {
		return ReturnVerdict{}, nil
	}
	return ReturnVerdict{}, err
}

func (o *Sales) answerReturn(r operators.Reader, q *ReturnQuestion) (*ReturnVerdict, error) {
	run := operators.NewOverlay(r, q.Now)
	matched := &ReturnMatched{Return: q.Claim.ReturnReceived}
	err := o.takeBack(run, &q.Claim, run.Now, matched)
	if err == nil && matched.Sold == 0 {
		return &ReturnVerdict{Code: CodeReceiptUnknown, Detail: "the location has no such receipt of that day"}, nil
	}
	verdict, err := JudgeReturn(r, err)
	return &verdict, err
}

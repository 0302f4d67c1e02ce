package order

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Requests keeps one idempotency key, its key.
//
// It answers each request with the content digest of the first; the command's own answer is kept
// with its event. The key is freed after [RequestLifetime], or if its command had no effect.
type Requests struct {
	Made  operators.In[event.RequestMade] `name:"request.made" call:"registerRequest" key:"e.Key"`
	Clock operators.In[event.ClockMoved]  `name:"import.clock" call:"acceptClock" key:"e.Key" since:"feature.Imports"`

	contents operators.Table[RequestContent] `name:"contents" rows:"1" lifetime:"RequestLifetime"`
}

// RequestLifetime is how long an idempotency key is kept after its last use.
const RequestLifetime = state.Day

// RequestContent identifies the command that first used a key.
type RequestContent struct {
	Digest string `v:"digest"`
}

func (o *Requests) registerRequest(c operators.Context, e *event.RequestMade) error {
	row, known := o.contents.Get(c, "")
	switch {
	case e.Withdrawn:
		if row.Digest == e.Content {
			o.contents.Delete(c, "")
		}
		return nil
	case !known:
		row.Digest = e.Content
	}
	o.contents.Set(c, "", row)
	if request := c.Request(); request != "" {
		c.Answer(request, row.Digest)
	}
	return nil
}

// acceptClock has nothing to do: the core has moved the clock before the call.
func (o *Requests) acceptClock(operators.Context, *event.ClockMoved) error { return nil }

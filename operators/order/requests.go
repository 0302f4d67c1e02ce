package order

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// RequestLifetime is for how long a key stands for its content.
const RequestLifetime = state.Day

// Requests remembers one idempotency key.
//
// It answers each request with the content that its key stands for: that of the first
// request. What the command itself was answered is kept with its event. A key is
// forgotten [RequestLifetime] after it came last, or when nothing came of its command.
type Requests struct {
	Made operators.In[event.RequestMade]

	contents operators.Table[RequestContent] // one row
}

// RequestContent is what a key stands for.
type RequestContent struct {
	Digest string `v:"digest"`
}

// Declare implements [operators.Operator].
func (o *Requests) Declare(d *operators.Declaration) {
	o.contents = operators.Keeps[RequestContent](d, "contents", operators.MaxRows(1), operators.Lifetime(RequestLifetime))
	o.Made = operators.On(d, "request.made", o.made)
}

// made gives the content that the key stands for.
func (o *Requests) made(c operators.Context, e *event.RequestMade) error {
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

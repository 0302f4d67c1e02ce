package rpc

import (
	"anabranch.dev/connectors"
	"anabranch.dev/state"
)

// The calls that the transport or the node's dispatcher treats specially. Every other call is named
// in the calls.go of the package that answers it.
const (
	CallHello   = "hello"
	CallGoodbye = "goodbye"
	CallForm    = "form"
	CallFormed  = "formed"
)

// Visitable is a pointer to a message.
type Visitable[T any] interface {
	*T
	state.Visitable
}

// Empty is a request or an answer without content.
type Empty struct{}

// Visit lists no fields.
func (*Empty) Visit(state.Visitor) {}

// GroupRequest names a group.
type GroupRequest struct {
	Group uint64 `v:"group"`
}

// IDRequest names a decision, a dead letter, a loan or a process.
type IDRequest struct {
	ID string `v:"id"`
}

// ReplyAnswer is a [connectors.Reply] on the wire.
type ReplyAnswer struct {
	Outcome    string `v:"outcome"`
	Code       string `v:"code"`
	DeadLetter string `v:"dead_letter"`
	Decision   string `v:"decision"`
	Index      uint64 `v:"index"`
	Detail     string `v:"detail" since:"feature.DeadLetterTriage"`
}

// ToReply converts the answer. That of a failed call is nil, and gives the zero reply.
func (a *ReplyAnswer) ToReply() connectors.Reply {
	if a == nil {
		return connectors.Reply{}
	}
	return connectors.Reply(*a)
}

package replay

import (
	"errors"
	"fmt"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// ErrNotLeftOut means that a [Selector] matches nothing, or that the restored cluster would read its events again.
var ErrNotLeftOut = errors.New("cannot omit")

// Selector names the events of a source.
type Selector struct {
	Source string
	Type   string // empty for all
}

func (s Selector) String() string {
	if s.Type == "" {
		return fmt.Sprintf("source %q", s.Source)
	}
	return fmt.Sprintf("%s of source %q", s.Type, s.Source)
}

func (s Selector) matchesEvent(e *operators.Event) bool {
	return e.Source == s.Source && (s.Type == "" || e.Type == s.Type)
}

func isSelected(selectors []Selector, e *operators.Event) bool {
	return slices.ContainsFunc(selectors, func(s Selector) bool { return s.matchesEvent(e) })
}

// decodeEvent returns an event's payload and primary key. The payload is nil if the core will make a dead letter of it.
func (gs groups) decodeEvent(e *operators.Event) (payload state.Visitable, key string) {
	cfg := &gs[0].Config
	input := cfg.Plan.Input(e.Type)
	if input == nil || e.Reject != nil {
		return nil, ""
	}
	if e.Payload.Value == nil {
		value := input.Port.New()
		if err := cfg.Codec.Decode(e.Payload.Raw, value); err != nil {
			return nil, ""
		}
		e.Payload.Value = value
	}
	return e.Payload.Value, input.Key(e.Payload.Value)
}

// routeEvent returns the group that takes an event as a command.
func (gs groups) routeEvent(e *operators.Event) *group {
	payload, key := gs.decodeEvent(e)
	if payload == nil {
		return gs[0]
	}
	cfg := &gs[0].Config
	return gs.findOwner(cfg.Sharding().ShardOf(key, cfg.Plan.Input(e.Type).Together))
}

func (gs groups) isErasure(e *operators.Event) (erases bool) {
	payload, key := gs.decodeEvent(e)
	if erasing, ok := payload.(operators.Erasing); ok {
		_, erases = erasing.Erases(key)
	}
	return erases
}

// selectWithdrawals returns the part of an event that withdraws something, if it has one.
func (gs groups) selectWithdrawals(e *operators.Event) (part operators.Event, ok bool) {
	payload, _ := gs.decodeEvent(e)
	withdrawing, ok := payload.(operators.Withdrawing)
	if !ok {
		return operators.Event{}, false
	}
	part = *e
	part.Payload = state.Nested{Value: withdrawing.SelectWithdrawals()}
	return part, part.Payload.Value != nil
}

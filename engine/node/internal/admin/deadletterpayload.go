package admin

import (
	"anabranch.dev/operators"
	"anabranch.dev/topology"
)

// decodePayload sets the value of a dead letter's stored message. The value stays nil if the message has an unknown
// type or can't be decoded. That is no error, because it may be the reason for the dead letter.
// A skipped Kafka record has a stored message too, but it is left out, since a redrive reads the record instead.
// So is any other skipped message: below feature.DismissedLetters, it was stored even if it named an erased person.
func (dl *DeadLetters) decodePayload(d *operators.DeadLetter) {
	if d.Stage == "lane" {
		d.Payload.Value = nil // it is set if this node has made the letter
		return
	}
	in := findFailedPort(dl.cfg.Plan, d)
	if in == nil || d.External || d.Payload.Value != nil || len(d.Payload.Raw) == 0 {
		return
	}
	if value := in.New(); value != nil && dl.cfg.Codec.Decode(d.Payload.Raw, value) == nil {
		d.Payload.Value = value
	}
}

// findFailedPort returns the port that takes a dead letter's message, or nil.
func findFailedPort(plan *topology.Plan, d *operators.DeadLetter) *operators.InPort {
	if d.Port != 0 {
		return plan.In(uint32(d.Port))
	}
	if stage := plan.Stage(d.Stage); stage != nil { // a refused request stores no port
		for _, in := range stage.Decl.Ins {
			if in.Name == d.Type {
				return in
			}
		}
		return nil
	}
	if input := plan.Input(d.Type); input != nil { // it failed before the first stage
		return input.Port
	}
	return nil
}

package admin

import (
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/engine/node/internal/config"
	"anabranch.dev/internal/testing/countertest"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

func TestDecodePayload(t *testing.T) {
	plan, err := countertest.Plan()
	if err != nil {
		t.Fatal(err)
	}
	dl := &DeadLetters{cfg: &config.Config{Plan: plan, Codec: codec.New()}}
	raw, err := dl.cfg.Codec.Append(nil, core.Level, &countertest.Added{Name: "a"})
	if err != nil {
		t.Fatal(err)
	}
	in, stored := plan.Input("added").Port, state.Nested{Raw: raw}
	for name, test := range map[string]struct {
		letter    operators.DeadLetter
		isDecoded bool
	}{
		"skipped between groups": {operators.DeadLetter{Stage: "lane", Port: uint64(in.ID), Payload: stored}, false},
		"refused request":        {operators.DeadLetter{Stage: in.Stage, Type: in.Name, Payload: stored}, true},
		"before the first stage": {operators.DeadLetter{Stage: "source", Type: "added", Payload: stored}, true},
		"unknown type":           {operators.DeadLetter{Stage: "source", Type: "other", Payload: stored}, false},
		"Kafka record":           {operators.DeadLetter{External: true, Port: uint64(in.ID), Payload: stored}, false},
		"erased":                 {operators.DeadLetter{Stage: in.Stage, Type: in.Name}, false},
		"damaged":                {operators.DeadLetter{Port: uint64(in.ID), Payload: state.Nested{Raw: raw[:2]}}, false},
	} {
		dl.decodePayload(&test.letter)
		if got := test.letter.Payload.Value; (got != nil) != test.isDecoded {
			t.Errorf("%s: the payload is %+v; want it decoded: %t", name, got, test.isDecoded)
		}
	}
}

package tally

import (
	"context"
	"testing"

	"anabranch.dev/engine/archive"
	"anabranch.dev/operators/event"
	"anabranch.dev/state/codec"
)

func TestIdentifierThatWasLeftIsNotErased(t *testing.T) {
	tally := &Tally{codec: codec.New()}
	var erasures []archive.Erasure
	for _, repeat := range []event.ErasureRepeat{
		{Source: event.RepeatRequested, Keys: []string{"account:bob", "cookie:laptop"}},
		{Source: event.RepeatDecided, Keys: []string{"cookie:laptop", "account:bob"}},
		{Source: event.RepeatReached, Keys: []string{"account:bob"}},
		{Source: event.RepeatRequested, Keys: []string{"email:undecided"}},
	} {
		e := repeat.NewEvent()
		raw, err := tally.codec.Append(nil, archive.ErasureLevel, &e)
		var stored archive.Erasure
		if err == nil {
			err = tally.codec.Decode(raw, &stored.Event)
		}
		if err != nil {
			t.Fatal(err)
		}
		erasures = append(erasures, stored)
	}
	tally.cfg.Differences = 1
	tally.cfg.ReadErasures = func(context.Context) ([]archive.Erasure, error) { return erasures, nil }
	erased, err := tally.readErased(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for key, want := range map[string]bool{"account:bob": true, "email:undecided": true, "cookie:laptop": false} {
		if got := erased.has(key); got != want {
			t.Errorf("has(%s) = %t; want %t", key, got, want)
		}
	}
}

package rpc

import (
	"context"
	"testing"
)

func TestTwoPartsCannotAnswerOneCall(t *testing.T) {
	handle := NewHandler(WithEmptyAnswer(func(context.Context, *Empty) error { return nil }))
	if all := MergeHandlers(Handlers{"a": handle}, Handlers{"b": handle}); len(all) != 2 {
		t.Errorf("MergeHandlers(a, b) has %d calls; want 2", len(all))
	}
	defer func() {
		if recover() == nil {
			t.Error("MergeHandlers(a, a) returns; want a panic")
		}
	}()
	MergeHandlers(Handlers{"a": handle}, Handlers{"a": handle})
}

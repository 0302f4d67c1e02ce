package admin

import (
	"errors"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/operators"
)

func TestPickEvent(t *testing.T) {
	events := []operators.Event{{ID: "a"}, {ID: connectors.VariantPrefix + strings.Repeat("0", 32)}, {ID: "b"}, {Reject: &operators.Reject{Hash: []byte("bad")}}}
	for _, tt := range []struct {
		name, id, hash string
		index          int64
		want           *operators.Event
		err            error
	}{
		{"batch that was refused whole", "", "all", 0, nil, errSeveralEvents},
		{"variants were never applied", "a", "old", 0, nil, errSeveralEvents},
		{"variants were applied", "a", "", 0, &events[0], nil},
		{"moved by a new variant", "b", "", 1, &events[2], nil},
		{"readable now", "b", "old", 2, &events[2], nil},
		{"still unreadable", "", "bad", 3, &events[3], nil},
		{"gone", "c", "", 9, nil, connectors.ErrNotFound},
	} {
		got, err := pickEvent(&operators.DeadLetter{Hash: []byte(tt.hash), Cause: operators.Cause{ID: tt.id, Index: tt.index}}, events)
		if got != tt.want || !errors.Is(err, tt.err) || got != nil && got.Index != tt.index {
			t.Errorf("%s: pickEvent = %+v, %v; want %+v, %v", tt.name, got, err, tt.want, tt.err)
		}
	}
}

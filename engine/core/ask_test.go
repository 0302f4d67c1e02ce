package core_test

import (
	"slices"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
)

// Each case ends with a plain call for 1, whose answer is the callee's balance.
func TestAsk(t *testing.T) {
	for _, tt := range []struct {
		name  string
		level uint64
		event told
		want  []string
	}{
		{"the answer is returned, not sent", 3, told{Do: "call", N: 5}, []string{"returned 5", "returned 6"}},
		{"level 2 sends messages", 2, told{Do: "call", N: 5}, []string{"granted 5", "granted 6"}},
		{"a failed callee is undone and refuses", 3, told{Do: "call", N: -5}, []string{"negative", "granted -1", "returned 1"}},
		{"a failed caller undoes the callee", 3, told{Do: "call-and-fail", N: 5}, []string{operators.CodeOperatorPanic, "returned 1"}},
		{"no message is overtaken", 3, told{Do: "call-behind", N: 5}, []string{"granted 100", "granted 105", "returned 106"}},
		{"a read changes nothing", feature.Blocks, told{Do: "read", N: 5}, []string{"read 5", "returned 1"}},
		{"a failed read is not refused", feature.Blocks, told{Do: "read", N: -5}, []string{"returned 1"}},
		{"a read overtakes no message to its key", feature.Blocks, told{Do: "read-behind", N: 5}, []string{"granted 100", "returned 101"}},
		{"level 5 reads nothing", 5, told{Do: "read", N: 5}, []string{"returned 1"}},
	} {
		r := newRig(t, 1)
		r.apply(0, core.Item{Control: &core.Control{Kind: core.ControlRaise, Level: tt.level}})
		tt.event.Key = "a"
		var got []string
		for _, record := range r.tell(tt.event, told{Key: "a", Do: "call", N: 1}).Records {
			switch v := record.Payload.Value.(type) {
			case *told:
				got = append(got, v.Do)
			case *operators.DeadLetter:
				got = append(got, v.Code)
			}
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%s: records = %q; want %q", tt.name, got, tt.want)
		}
	}
}

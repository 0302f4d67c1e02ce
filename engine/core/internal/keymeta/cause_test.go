package keymeta

import (
	"fmt"
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/packing"
)

func TestCauseIsStoredAsDocumented(t *testing.T) {
	cause := operators.Cause{Topic: "t", Partition: 1, Offset: 2, Index: 3, Source: "s", ID: "i", Time: state.Day + state.Second, Trace: "x"}
	b := AppendCause(nil, &cause, state.Day)
	if got, want := fmt.Sprintf("%x", b), "0174"+"020406"+"0173"+"0169"+"04"+"0178"; got != want {
		t.Errorf("AppendCause(%+v) = %s; want %s", cause, got, want)
	}
	var got operators.Cause
	r := packing.NewReader(string(b))
	if ReadCause(&r, &got, state.Day); got != cause {
		t.Errorf("ReadCause(%x) = %+v; want %+v", b, got, cause)
	}
}

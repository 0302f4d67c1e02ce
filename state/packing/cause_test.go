package packing

import (
	"fmt"
	"testing"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

func TestCauseIsStoredAsDocumented(t *testing.T) {
	cause := operators.Cause{Topic: "t", Partition: 1, Offset: 2, Index: 3, Source: "s", ID: "i", Time: state.Day + state.Second, Trace: "x"}
	b := AppendCause(nil, &cause, state.Day)
	if got, want := fmt.Sprintf("%x", b), "0174"+"020406"+"0173"+"0169"+"04"+"0178"; got != want {
		t.Errorf("AppendCause(%+v) = %s; want %s", cause, got, want)
	}
	var got operators.Cause
	r := NewReader(string(b))
	if r.ReadCause(&got, state.Day); got != cause {
		t.Errorf("ReadCause(%x) = %+v; want %+v", b, got, cause)
	}
}

func TestTopicIDsAreStoredAsDocumented(t *testing.T) {
	var writer, reader TopicIDs
	for _, c := range []struct{ id, want string }{{"", "01"}, {"0aff", "050aff"}, {"0aff", "050aff"}, {"0A", "043041"}, {"abc", "06616263"}} {
		packed := writer.Pack(c.id)
		r := NewReader(packed)
		if got, back := fmt.Sprintf("%x", packed), reader.Unpack(&r); got != c.want || back != c.id {
			t.Errorf("Pack(%q) = %s, which reads as %q; want %s", c.id, got, back, c.want)
		}
	}
}

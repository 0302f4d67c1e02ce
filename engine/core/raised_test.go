package core_test

import (
	"strconv"
	"strings"
	"testing"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// raiser does N of what it is told to, and raises every limit to raisedLimits.
type raiser struct {
	Told operators.In[told]
}

var raisedLimits = map[string]int{operators.CodeTooManyEmits: 10_000, operators.CodeTooManyRows: 4, operators.CodeRowTooLarge: 100_000}

func (*raiser) FindRaisedLimit(level uint8, code string, _ *state.Table) int {
	if level < feature.LargeShipments {
		return 0
	}
	return raisedLimits[code]
}

func (o *raiser) Declare(d *operators.Declaration) {
	few, head := operators.Keeps[told](d, "few", operators.MaxRows(2)), operators.Keeps[told](d, "head", operators.Main())
	timer := operators.OnTimer(d, "timer", operators.LogClock, func(operators.Context, string) error { return nil })
	o.Told = operators.On(d, "told", func(c operators.Context, e *told) error {
		switch e.Do {
		case "effects":
			for range e.N {
				timer.Set(c, "", c.LogTime()+state.Hour)
			}
		case "rows":
			for i := range int(e.N) {
				few.Set(c, strconv.Itoa(i), told{})
			}
		case "bytes":
			few.Set(c, "", told{Do: strings.Repeat("x", int(e.N))})
		case "bytes of the main table":
			head.Set(c, "", told{Do: strings.Repeat("x", int(e.N))})
		}
		return nil
	})
}

func TestRaisedLimits(t *testing.T) {
	b := topology.New("test")
	topology.Source(b, "in", topology.Add(b, "raiser", &raiser{}).Told, func(e *told) string { return e.Key })
	p, err := b.Build()
	if err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct {
		do       string
		n        int64
		code     string
		isRaised bool
	}{
		{"effects", 10_000, operators.CodeTooManyEmits, true},
		{"effects", 10_001, operators.CodeTooManyEmits, false},
		{"rows", 4, operators.CodeTooManyRows, true},
		{"rows", 5, operators.CodeTooManyRows, false},
		{"bytes", 99_000, operators.CodeRowTooLarge, true},
		{"bytes", 100_000, operators.CodeRowTooLarge, false},
		{"bytes of the main table", 99_000, operators.CodeRowTooLarge, false},
	} {
		for _, level := range []uint64{feature.LargeShipments - 1, core.Level} {
			r, err := operatortest.NewRigAt(level, 1, p, state.Day)
			if err != nil {
				t.Fatal(err)
			}
			effects, err := r.Tell("told", &told{Key: "a", Do: tt.do, N: tt.n}, operatortest.Envelope{})
			if err != nil {
				t.Fatal(err)
			}
			got, want := "", tt.code
			if tt.isRaised && level >= feature.LargeShipments {
				want = ""
			}
			for _, record := range effects.Records {
				got += operatortest.DeadLetterOf(record).Code
			}
			if got != want {
				t.Errorf("level %d: %d %s give the dead letter %q; want %q", level, tt.n, tt.do, got, want)
			}
		}
	}
}

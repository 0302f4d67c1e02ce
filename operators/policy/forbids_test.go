package policy

import (
	"testing"

	"anabranch.dev/operators/event"
)

func TestForbidsByOrder(t *testing.T) {
	for _, tt := range []struct {
		when, effect string
		want         bool
	}{
		{`place.tier > 0`, event.EffectForbid, false},
		{`line.brand == "a" && place.kind == "store"`, event.EffectForbid, false},
		{`order.channel == "marketplace" && place.tier > 0`, event.EffectForbid, true},
		{`place.metres > 250000`, event.EffectForbid, true},
		{`line.quantity > 5`, event.EffectForbid, true},
		{`place.metres > 250000`, event.EffectCost, false},
	} {
		rules, err := new(Compiler).CompileRules([]event.AllocationRule{{Rule: "r", When: tt.when, Effect: tt.effect}})
		if err != nil {
			t.Fatal(err)
		}
		if rules.ForbidsByOrder != tt.want {
			t.Errorf("%s when %s: ForbidsByOrder = %t; want %t", tt.effect, tt.when, rules.ForbidsByOrder, tt.want)
		}
	}
}

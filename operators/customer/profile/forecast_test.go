package profile

import (
	"math"
	"testing"

	"anabranch.dev/operators/policy"
)

func TestForecastChance(t *testing.T) {
	m := &policy.Default(policy.NameValue).Value.Purchases
	for _, h := range []purchaseHistory{{}, {age: 900}, {repeated: 3, last: 100, age: 120}, {repeated: 40, last: 50, age: 900}, {repeated: 3000, last: 3000, age: 3000}} {
		weeks := float64(m.Alpha)/1e6 + float64(h.age)/7
		want := float64(probabilityAlive(m, h)) * (1 - math.Pow(weeks/(weeks+30.0/7), float64(m.R)/1e6+float64(h.repeated)))
		if got := forecastChance(m, h); math.Abs(float64(got)-want) > 10 {
			t.Errorf("forecastChance(%+v) = %s; want %.6f", h, got, want/1e6)
		}
	}
}

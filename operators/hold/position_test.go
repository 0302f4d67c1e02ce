package hold_test

import (
	"reflect"
	"testing"

	"anabranch.dev/operators/hold"
)

func TestPosition(t *testing.T) {
	p := hold.Position{OnHand: 100, Reserved: 1, Withheld: 2, SafetyStock: 4, InDoubt: 16, NotFound: 8}
	got := [...]int64{p.Unclaimed(), p.Free(), p.Reservable(), p.Promisable()}
	if want := [...]int64{97, 89, 78, 77}; got != want {
		t.Errorf("unclaimed, free, reservable and promisable of %+v = %v; want %v", p, got, want)
	}
}

// A new field must be both subtracted and listed.
func TestDeductionsExplainPromisable(t *testing.T) {
	for _, field := range reflect.VisibleFields(reflect.TypeFor[hold.Position]()) {
		if field.Name == "OnHand" || field.Name == "NotFound" { // InDoubt covers NotFound
			continue
		}
		p := hold.Position{OnHand: 10}
		reflect.ValueOf(&p).Elem().FieldByIndex(field.Index).SetInt(3)
		var listed int64
		for _, d := range p.Deductions() {
			listed += d.Units
		}
		if listed != 3 || p.Promisable() != 7 {
			t.Errorf("%+v lists %d units and can promise %d; want 3 and 7", p, listed, p.Promisable())
		}
	}
}

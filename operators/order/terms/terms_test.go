package terms

import (
	"cmp"
	"reflect"
	"slices"
	"testing"

	"anabranch.dev/operators/event"
)

// instructions are the fields of order.placed that are no terms.
var instructions = []string{"_", "Order", "Edit", "Reopen"}

// innerTags classify the fields of a term that do not count as the term itself does.
var innerTags = map[string]string{
	"Lines.Line": "unhashed", "Lines.Decimals": "unhashed", "Lines.UnitPrice": "content",
	"Customer.Authenticated": "ignored", "Customer.Brand": "ignored", "Customer.Sealed": "ignored",
}

// notices says which functions tell two orders apart.
type notices struct{ equal, goods, content, buyer bool }

var noticesByTag = map[string]notices{
	"fixed":    {equal: true},
	"buyer":    {buyer: true},
	"goods":    {equal: true, goods: true, content: true},
	"content":  {equal: true, content: true},
	"unhashed": {equal: true},
	"ignored":  {},
}

// newOrderWith returns an order in which only one field is not nil, and has an item if it is a list. It
// also returns that field's value, or that item.
func newOrderWith(name string) (*event.OrderPlaced, reflect.Value) {
	e := new(event.OrderPlaced)
	switch v := reflect.ValueOf(e).Elem().FieldByName(name); v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		return e, v.Elem()
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		return e, v.Index(0)
	default:
		return e, v
	}
}

func changeValue(t *testing.T, v reflect.Value) {
	switch v.Kind() {
	case reflect.String:
		v.SetString("x")
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Int64:
		v.SetInt(1)
	default:
		t.Fatalf("this test can't change a %s yet", v.Type())
	}
}

func compareOrders(a, b *event.OrderPlaced) notices {
	x, y := Of(a), Of(b)
	return notices{!x.Equal(&y), x.Hash().Goods != y.Hash().Goods, x.Hash().Content != y.Hash().Content, x.BuyerKey() != y.BuyerKey()}
}

// Each field of order.placed, and of its lines and other parts, counts as its tag in [Terms] says.
func TestEveryFieldIsClassified(t *testing.T) {
	for field := range reflect.TypeFor[event.OrderPlaced]().Fields() {
		if slices.Contains(instructions, field.Name) {
			continue
		}
		term, _ := reflect.TypeFor[Terms]().FieldByName(field.Name)
		tag := term.Tag.Get("term")
		if _, known := noticesByTag[tag]; !known {
			t.Errorf("OrderPlaced.%s is not classified: add it to Terms, with the tag term", field.Name)
			continue
		}
		check := func(name string, pick func(reflect.Value) reflect.Value) {
			before, _ := newOrderWith(field.Name)
			after, value := newOrderWith(field.Name)
			changeValue(t, pick(value))
			tag := cmp.Or(innerTags[name], tag)
			if got, want := compareOrders(before, after), noticesByTag[tag]; got != want {
				t.Errorf("a change of %s is noticed by %+v; want %+v, as it is %q: see Of, Equal and Hash", name, got, want, tag)
			}
		}
		_, value := newOrderWith(field.Name)
		if value.Kind() != reflect.Struct {
			check(field.Name, func(v reflect.Value) reflect.Value { return v })
			continue
		}
		for inner := range value.Type().Fields() {
			check(field.Name+"."+inner.Name, func(v reflect.Value) reflect.Value { return v.FieldByName(inner.Name) })
		}
	}
}

func TestSequenceOfLinesDoesNotCount(t *testing.T) {
	a, b := event.Line{Line: 1, SKU: "A", Quantity: 1}, event.Line{Line: 2, SKU: "B", Quantity: 2}
	if got := compareOrders(&event.OrderPlaced{Lines: []event.Line{a, b}}, &event.OrderPlaced{Lines: []event.Line{b, a}}); got != (notices{}) {
		t.Errorf("another sequence is noticed by %+v; want by none", got)
	}
}

package order

import (
	"reflect"
	"testing"

	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/terms"
)

// setExample gives every field within v a value that is not zero.
func setExample(t *testing.T, v reflect.Value) {
	switch v.Kind() {
	case reflect.String:
		v.SetString("x")
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Int64:
		v.SetInt(1)
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		setExample(t, v.Elem())
	case reflect.Struct:
		for i := range v.NumField() {
			setExample(t, v.Field(i))
		}
	default:
		t.Fatalf("this test can't set a %s yet", v.Type())
	}
}

// Each term comes back from each place that is to hold it.
func TestEveryTermIsStored(t *testing.T) {
	type holder interface {
		StoreTerms(*terms.Terms)
		ReadTerms(*terms.Terms)
	}
	for field := range reflect.TypeFor[terms.Terms]().Fields() {
		tag := field.Tag.Get("term")
		if tag == "buyer" || field.Name == "Lines" {
			continue
		}
		holders := []holder{new(orderrow.State)}
		if field.Name != "Reservation" { // the head notes it when it is asked for its units
			holders = append(holders, new(orderrow.Head))
		}
		if tag != "fixed" {
			holders = append(holders, new(terms.ParkedEdit))
		}
		var set terms.Terms
		setExample(t, reflect.ValueOf(&set).Elem().FieldByName(field.Name))
		for _, h := range holders {
			for _, want := range []terms.Terms{set, {}} { // an edit may take a term away again
				var got terms.Terms
				h.StoreTerms(&want)
				h.ReadTerms(&got)
				if !reflect.DeepEqual(got, want) {
					t.Errorf("%s in %T is read as %+v; want %+v", field.Name, h, got, want)
				}
			}
		}
	}
}

func TestEveryFieldOfALineIsStored(t *testing.T) {
	var want event.Line
	setExample(t, reflect.ValueOf(&want).Elem())
	if got := ListOrdered([]orderrow.Line{orderrow.NewLine(&want)}); len(got) != 1 || got[0] != want {
		t.Errorf("the line is read as %+v; want %+v", got, want)
	}
}

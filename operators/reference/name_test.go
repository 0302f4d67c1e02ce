package reference_test

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail/masterdata"
)

func TestNamingIsChecked(t *testing.T) {
	rig, err := operatortest.NewRig(storytest.BuildPlan(t, &masterdata.Feature{}), 20_000*state.Day)
	if err != nil {
		t.Fatal(err)
	}
	options := func(pairs ...string) (variant []event.Attribute) {
		for _, pair := range pairs {
			name, value, _ := strings.Cut(pair, "=")
			variant = append(variant, event.Attribute{Name: name, Value: value})
		}
		return variant
	}
	for i, c := range []struct {
		product event.Product
		want    string
	}{
		{event.Product{Name: strings.Repeat("x", 1025)}, "its name has 1025 bytes"},
		{event.Product{Style: "a\x00b"}, "its style"},
		{event.Product{Variant: options("=M")}, "has no name"},
		{event.Product{Variant: options("size=M", "Size=L")}, "repeats the name"},
		{event.Product{Variant: options(strings.Fields("a=1 b=1 c=1 d=1 e=1 f=1 g=1 h=1 i=1")...)}, "9 options"},
		{event.Product{Variant: options("size=" + strings.Repeat("x", 1021))}, "its variant has 1025 bytes"},
		{event.Product{Name: "Shirt", Variant: options("size=M", "colour=", "=")}, "[{6  Shirt  [{size M}]}]"},
	} {
		c.product.SKU = fmt.Sprint(i)
		effects, err := rig.Tell("product", &c.product, operatortest.Envelope{})
		if err != nil {
			t.Fatal(err)
		}
		answer, err := rig.Query("reference", "names", "products", &reference.NamesQuestion{SKUs: []string{c.product.SKU}})
		if err != nil {
			t.Fatal(err)
		}
		got := fmt.Sprint(answer.(*reference.NamesAnswer).Products)
		for _, r := range effects.Records {
			got += fmt.Sprintf("%+v", operatortest.DeadLetterOf(r))
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("product %d gives %s; want %q", i, got, c.want)
		}
	}
}

func TestNamingCanBeKept(t *testing.T) {
	rig, err := operatortest.NewRig(storytest.BuildPlan(t, &masterdata.Feature{}), 20_000*state.Day)
	if err != nil {
		t.Fatal(err)
	}
	medium := []event.Attribute{{Name: "size", Value: "M"}}
	for i, c := range []struct{ sent, want event.Product }{
		{event.Product{KeepName: true, Style: "s"}, event.Product{Style: "s"}},
		{event.Product{Name: "Shirt", Variant: medium, KeepStyle: true}, event.Product{Name: "Shirt", Style: "s", Variant: medium}},
		{event.Product{Brand: "b", KeepName: true, KeepVariant: true}, event.Product{Brand: "b", Name: "Shirt", Variant: medium}},
		{event.Product{Brand: "b"}, event.Product{Brand: "b"}},
	} {
		c.sent.SKU, c.want.SKU = "a", "a"
		if _, err := rig.Tell("product", &c.sent, operatortest.Envelope{}); err != nil {
			t.Fatal(err)
		}
		got, err := rig.Query("reference", "product", reference.ProductKey(&c.sent), &operators.NoQuestion{})
		if err != nil || fmt.Sprint(got) != fmt.Sprint(&c.want) {
			t.Errorf("product after version %d = %+v, %v; want %+v", i, got, err, c.want)
		}
	}
}

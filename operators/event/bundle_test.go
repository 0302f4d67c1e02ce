package event_test

import (
	"fmt"
	"reflect"
	"testing"

	"pgregory.net/rapid"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// catalogue is a call that can only read products.
type catalogue struct {
	operators.Context
	products map[string]*event.Product
}

func (c catalogue) BroadcastRow(_ *state.Table, sku string) state.Visitable {
	if p := c.products[sku]; p != nil {
		return p
	}
	return nil
}

func (catalogue) Level() uint8 { return feature.Newest }

func resolve(products map[string]*event.Product, lines ...event.Line) ([]event.ResolvedLine, error) {
	return event.ResolveLines(catalogue{products: products}, operators.Broadcast[event.Product]{ReadPort: &operators.ReadPort{}}, lines, "EUR")
}

func TestResolveLines(t *testing.T) {
	type parts = []event.BundlePart
	products := map[string]*event.Product{
		"racket": {Price: 60 * state.One, Currency: "EUR"},
		"ball":   {Price: 10 * state.One, Currency: "EUR"},
		"cheese": {Decimals: event.Weighed},
		"bag":    {WithoutStock: true},
		"set":    {Parts: parts{{SKU: "racket", Quantity: 1}, {SKU: "ball", Quantity: 2}}},
		"tube":   {Parts: parts{{SKU: "ball", Quantity: 3}}},
		"gift":   {Parts: parts{{SKU: "tube", Quantity: 2}, {SKU: "bag", Quantity: 1}}},
		"picnic": {Parts: parts{{SKU: "cheese", Quantity: 1}}},
		"hen":    {Parts: parts{{SKU: "egg", Quantity: 1}}},
		"egg":    {Parts: parts{{SKU: "hen", Quantity: 1}}},
	}
	line := func(sku string, quantity int64, price state.Decimal) event.Line {
		return event.Line{Line: 5, SKU: sku, Quantity: quantity, UnitPrice: price * state.One}
	}
	for _, tt := range []struct {
		line event.Line
		want []string
		code string
	}{
		{line: line("racket", 1, 60)},
		{line: line("unknown", -1, 60)},
		{line: line("bag", 1, 1), want: []string{"5: 1 bag at 1.00 without stock"}},
		{line: line("set", 1, -5), want: []string{"5: 1 set at -5.00 without stock"}},
		{line: line("cheese", 1, -5), want: []string{"5: 1 cheese at -5.00 without stock"}},
		{line: line("set", -2, 40), want: []string{"5: -2 racket at 30.00", "6: -4 ball at 5.00"}},
		{line: line("tube", 2, 10), want: []string{"5: 4 ball at 3.33", "6: 2 ball at 3.34"}},
		{line: line("gift", 1, 10), want: []string{"5: 6 ball at 1.42", "6: 1 bag at 1.48 without stock"}},
		{line: line("cheese", 1, 5), code: event.CodeDecimals},
		{line: line("picnic", 1, 5), code: event.CodeBundleInvalid},
		{line: line("hen", 1, 5), code: event.CodeBundleInvalid},
		{line: line("set", -event.MaxQuantity, 5), code: event.CodeQuantityLarge},
	} {
		resolved, err := resolve(products, tt.line)
		wantCode(t, err, tt.code)
		var got []string
		for _, l := range resolved {
			got = append(got, fmt.Sprintf("%d: %d %s at %s%s", l.Line.Line, l.Quantity, l.SKU, l.UnitPrice, map[bool]string{true: " without stock"}[l.WithoutStock]))
		}
		if !reflect.DeepEqual(got, tt.want) {
			t.Errorf("ResolveLines(%+v) = %q; want %q", tt.line, got, tt.want)
		}
	}
	many := make([]event.Line, event.MaxLines/2+1)
	for i := range many {
		many[i] = line("set", 1, 40)
	}
	_, err := resolve(products, many...)
	wantCode(t, err, event.CodeLines)
}

func TestPartsAddUpToTheirBundle(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		drawPrice := func(most state.Decimal) state.Decimal {
			return state.Decimal(rapid.Int64Range(0, int64(most)).Draw(t, "price"))
		}
		quantity := rapid.Int64Range(1, 1000).Draw(t, "bundles")
		line := event.Line{Line: 1, SKU: "bundle", Quantity: quantity, UnitPrice: drawPrice(event.MaxAmount / state.Decimal(quantity))}
		bundle, priced, units := &event.Product{}, rapid.Bool().Draw(t, "priced"), map[string]int64{}
		products := map[string]*event.Product{"bundle": bundle}
		for i := range rapid.IntRange(1, 64).Draw(t, "parts") {
			part := event.BundlePart{SKU: fmt.Sprint(i), Quantity: rapid.Int64Range(1, 1000).Draw(t, "each")}
			bundle.Parts, units[part.SKU] = append(bundle.Parts, part), part.Quantity*quantity
			if priced {
				products[part.SKU] = &event.Product{Price: state.One/100 + drawPrice(event.MaxAmount/1000), Currency: "EUR"}
			}
		}
		resolved, err := resolve(products, line)
		if err != nil {
			t.Fatal(err)
		}
		var parts []event.Line
		var amount state.Decimal
		got := map[string]int64{}
		for _, l := range resolved {
			parts, amount = append(parts, l.Line), amount+event.LineAmount(&l.Line)
			got[l.SKU] += l.Bundle.Each * quantity
			if l.Quantity != l.Bundle.Each*quantity {
				t.Fatalf("%d of part %s, %d in each of %d bundles", l.Quantity, l.SKU, l.Bundle.Each, quantity)
			}
		}
		if err := event.CheckLines(parts, 0); err != nil || amount != event.LineAmount(&line) || !reflect.DeepEqual(got, units) {
			t.Fatalf("the parts are %v for %s (%v); want %v for %s", got, amount, err, units, event.LineAmount(&line))
		}
	})
}

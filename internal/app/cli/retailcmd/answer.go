package retailcmd

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math/big"
	"reflect"
	"strconv"
	"strings"
	"time"

	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// answer reads a node's JSON into the operators' own types, whose fields are named by the tag v.
// Package wire's readers are for input, and would refuse a long list.
type answer[T any] struct{ value T }

// UnmarshalJSON implements json.Unmarshaler.
func (a *answer[T]) UnmarshalJSON(doc []byte) error {
	return readValue(doc, reflect.ValueOf(&a.value).Elem())
}

func readValue(doc []byte, v reflect.Value) error {
	if doc == nil || string(doc) == "null" {
		return nil
	}
	switch p := v.Addr().Interface().(type) {
	case json.Unmarshaler:
		return p.UnmarshalJSON(doc)
	case *state.Decimal:
		value, ok := new(big.Rat).SetString(strings.Trim(string(doc), `"`))
		if !ok || !value.Mul(value, big.NewRat(int64(state.One), 1)).IsInt() {
			return fmt.Errorf("%s is not a decimal", doc)
		}
		if !value.Num().IsInt64() {
			return fmt.Errorf("%s is too large for a table; use --output json", doc)
		}
		*p = state.Decimal(value.Num().Int64())
		return nil
	case *state.WideDecimal:
		value, ok := state.ParseWideDecimal(strings.Trim(string(doc), `"`))
		if !ok {
			return fmt.Errorf("%s is not a decimal", doc)
		}
		*p = value
		return nil
	case *state.Time:
		if doc[0] == '"' { // a duration is a number
			var t time.Time
			err := t.UnmarshalJSON(doc)
			*p = state.TimeOf(t)
			return err
		}
	case *[]byte: // no table shows them
		return nil
	}
	switch v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		return readValue(doc, v.Elem())
	case reflect.Slice:
		var items []json.RawMessage
		err := json.Unmarshal(doc, &items)
		v.Set(reflect.MakeSlice(v.Type(), len(items), len(items)))
		for i, item := range items {
			err = cmp.Or(err, readValue(item, v.Index(i)))
		}
		return err
	case reflect.Struct:
		var members map[string]json.RawMessage
		err := json.Unmarshal(doc, &members)
		for _, f := range reflect.VisibleFields(v.Type()) {
			if name := f.Tag.Get("v"); name != "" && f.IsExported() {
				err = cmp.Or(err, readValue(members[name], v.FieldByIndex(f.Index)))
			}
		}
		return err
	}
	return json.Unmarshal(doc, v.Addr().Interface())
}

// printAnswer sends a request and prints the answer, as tables through render.
func printAnswer[T any](ctx context.Context, c *api.Client, out *ui.Output, r api.Request, render func(*T, *ui.Page)) error {
	return api.CallAndPrint(ctx, c, out, r, func(a *answer[T], w *ui.Page) { render(&a.value, w) })
}

// viewOf is the view of a get command that sends one request.
func viewOf[T any](render func(*T, *ui.Page)) api.View {
	return func(ctx context.Context, l *api.Lookup) error {
		return printAnswer(ctx, l.Client, l.Out, l.Request(), render)
	}
}

// Formatting that the retail commands share.

// joinNonEmpty joins two texts, without the separator if either is empty.
func joinNonEmpty(text, between, more string) string {
	if text == "" || more == "" {
		return text + more
	}
	return text + between + more
}

func formatLocalTime(t state.Time) string { return t.Wall().Local().Format(time.DateTime) }

// roundDecimal rounds to two places.
func roundDecimal(d state.Decimal) string {
	return strconv.FormatFloat(float64(d)/float64(state.One), 'f', 2, 64)
}

// describeFate words the code that says why a candidate action was or was not chosen.
func describeFate(code string) string {
	switch code {
	case "told":
		return "already notified"
	case "unfit":
		return "no suitable product"
	case "nobody":
		return "nobody to notify"
	case "passed_over":
		return "best, but another was explored"
	case "not_worth_it":
		return "priority too low"
	}
	return strings.ReplaceAll(code, "_", " ")
}

// formatAddressee says who is asked to carry out an action.
func formatAddressee(a event.Addressee) string {
	return joinNonEmpty(joinNonEmpty(joinNonEmpty(a.Role, " ", a.Staff), " at ", a.Location), " by ", a.Medium)
}

// formatOptionalTime returns "" for a time that is not set.
func formatOptionalTime(label string, t state.Time) string {
	if t <= 0 {
		return ""
	}
	return label + formatLocalTime(t)
}

// nameItem falls back on the GTIN if no product has it.
func nameItem(sku, gtin string) string {
	if sku == "" && gtin != "" {
		return "GTIN " + gtin
	}
	return sku
}

package retailcmd

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/lib/tagjson"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// answer reads a node's JSON into the operators' own types, whose fields are named by the tag v.
// Package wire's readers are for input, and would refuse a long list.
type answer[T any] struct{ value T }

// UnmarshalJSON implements json.Unmarshaler.
func (a *answer[T]) UnmarshalJSON(doc []byte) error {
	err := tagjson.Unmarshal(doc, &a.value)
	if tooLarge, ok := errors.AsType[*tagjson.RangeError](err); ok {
		return fmt.Errorf("%s is too large for a table; use --output json", tooLarge.Number)
	}
	return err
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

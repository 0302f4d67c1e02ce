package retailcmd

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/httpapi/retailapi"
	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

func newGetCustomer() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "customer TYPE:VALUE",
		Short: "Show a customer: identifiers, value, recent activity and next best actions",
		Long: `Use any of the customer's identifiers (phone, email, loyalty, device), or the customer
id from an alert. The node stores only pseudonyms and shows their first six digits.`,
		Example: "  anabranch get customer phone:+8613800138000\n  anabranch get customer loyalty:17850 -o yaml",
	}
	cmd.Flags().String("brand", "", "show only this brand's activity and its id for the customer")
	return api.NewLookupCommand(cmd, "/v1/customers/{type}/{value}", viewOfCustomer(renderCustomer))
}

// viewOfCustomer is [viewOf] for a key of the form TYPE:VALUE. The segments follow it in the path.
func viewOfCustomer[T any](render func(*T, *ui.Page), segments ...string) api.View {
	return func(ctx context.Context, l *api.Lookup) error {
		typ, value, err := parseIdentifier(l.Key)
		if err != nil {
			return err
		}
		path := append([]string{"customers", typ, value}, segments...)
		return printAnswer(ctx, l.Client, l.Out, api.Get(l.Query, path...), render)
	}
}

// parseIdentifier splits TYPE:VALUE. A customer id, the retailer's or a brand's, needs no type.
func parseIdentifier(arg string) (typ, value string, err error) {
	typ, value, found := strings.Cut(arg, ":")
	switch {
	case !found && (strings.HasPrefix(arg, "c-") || strings.HasPrefix(arg, "b-")):
		return "customer", arg, nil
	case typ == "" || value == "":
		return "", "", ui.Usagef("want TYPE:VALUE, such as phone:+8613800138000, or a customer's id")
	}
	return typ, value, nil
}

// Limits that keep a profile on one screen.
const (
	shownFacts = 10
	shownItems = 5
)

func renderCustomer(a *retailapi.Customer, w *ui.Page) {
	t := ui.NewTable("CUSTOMER", a.Customer)
	for _, line := range [][2]string{
		{"known by", strings.Join(a.Identifiers, ", ")},
		{"also", strings.Join(a.Aliases, ", ")},
		{"traits", formatTraits(a.Traits)},
		{"segments", strings.Join(a.Segments, ", ")},
		{"worth", formatIndex(&a.Value)},
		{"because", explainIndex(&a.Value.Terms)},
		{"treat", joinNonEmpty(a.Value.Strategy, ": ", strings.Join(a.Value.Entitlements, ", "))},
		{"now", formatPresence(a.Presence)},
		{"came", ui.Plural(a.Visits, "visit") + ", bought on " + ui.Plural(a.Purchases, "day")},
		{"will buy", formatChance(a)},
		{"wants", formatInterests(a.Interests)},
		{"likes", strings.Join(a.Brands, ", ")},
		{"open cases", strings.Join(a.Cases, ", ")},
		{"allows", formatConsents(a.Consents)},
		{"held out by", strings.Join(a.HeldOut, ", ")},
	} {
		if line[1] != "" {
			t.AddRow(line[0], line[1])
		}
	}
	w.PrintTable(t)
	w.PrintFilledTables(tabulateFacts(a.Timeline[:min(len(a.Timeline), shownFacts)]))
	if !strings.HasPrefix(a.Customer, "b-") { // a brand's view has no actions
		w.Println()
		renderActions(&a.Next, w)
	}
}

func formatChance(a *retailapi.Customer) string {
	if a.Purchases == 0 {
		return ""
	}
	toPercent := func(share state.Decimal) int64 { return int64((100*share + state.One/2) / state.One) }
	text := fmt.Sprintf("with a chance of %d %% in the next 30 days", toPercent(a.PurchaseChance))
	if a.Calibration != nil {
		text += fmt.Sprintf(" (%d %% before calibration)", toPercent(a.Calibration.ModelChance))
	}
	return text
}

func tabulateFacts(list []event.Fact) *ui.Table {
	t := ui.NewTable("LAST", "WHAT", "WHERE", "ABOUT")
	for i := range list {
		f := &list[i]
		t.AddRow(formatLocalTime(f.Time), f.Kind, cmp.Or(joinNonEmpty(f.Location, " ", f.Zone), f.District, f.Channel),
			cmp.Or(f.SKU, formatItems(f), f.Query, f.Case, f.Order, f.Receipt, f.Campaign, f.Reason))
	}
	return t
}

func formatItems(f *event.Fact) string {
	var list []string
	for i := range f.Items[:min(len(f.Items), shownItems)] {
		list = append(list, cmp.Or(f.Items[i].SKU, "a discount"))
	}
	text := strings.Join(list, ", ")
	if more := len(f.Items) - len(list); more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return text
}

func formatIndex(v *event.CustomerValue) string {
	words := ""
	for _, word := range []string{v.Tier, v.Stage, v.Trend} {
		words = joinNonEmpty(words, ", ", word)
	}
	return joinNonEmpty(roundDecimal(v.Index), " ", v.Currency) + " (" + words + ")"
}

// explainIndex shows the terms that the value index is computed from.
func explainIndex(t *event.ValueTerms) string {
	text := fmt.Sprintf("%s for %s × (%s for behaviour + %s expected)", roundDecimal(t.ChannelFactor),
		ui.Plural(len(t.Channels), "channel"), roundDecimal(t.Behaviour), roundDecimal(t.Expected))
	if roundDecimal(t.Purchases) != "0.00" {
		text += fmt.Sprintf("; %s more purchases at %s, probability still active: %s",
			roundDecimal(t.Purchases), roundDecimal(t.Spend), roundDecimal(t.Alive))
	}
	return text
}

func formatPresence(p *event.Presence) string {
	if p == nil {
		return ""
	}
	text := "in " + cmp.Or(joinNonEmpty(p.Location, ", ", p.Zone), p.District) + formatOptionalTime(" since ", p.Since)
	return joinNonEmpty(text, ", served by ", p.Staff)
}

func formatInterests(interests []event.Interest) string {
	var list []string
	for _, x := range interests[:min(len(interests), shownItems)] {
		did := ""
		for _, n := range []struct {
			n    int64
			text string
		}{
			{x.Viewed, "seen " + ui.Plural(x.Viewed, "time")}, {x.Tried, "tried " + ui.Plural(x.Tried, "time")},
			{x.InCart, fmt.Sprintf("%d in the cart", x.InCart)}, {x.Bought, fmt.Sprintf("%d bought", x.Bought)},
		} {
			if n.n > 0 {
				did = joinNonEmpty(did, ", ", n.text)
			}
		}
		if x.Favourite {
			did = joinNonEmpty(did, ", ", "a favourite")
		}
		if did != "" {
			did = " (" + did + ")"
		}
		list = append(list, x.SKU+did)
	}
	return strings.Join(list, ", ")
}

func formatTraits(traits []event.Trait) string {
	var list []string
	for _, t := range traits {
		list = append(list, t.Trait+":"+t.Value)
	}
	return strings.Join(list, ", ")
}

func formatConsents(consents []event.Consent) string {
	var list []string
	for _, c := range consents {
		text := joinNonEmpty(joinNonEmpty(cmp.Or(c.Purpose, "everything"), " by ", c.Medium), " for ", c.Brand)
		if !c.Granted {
			text = "no " + text
		}
		list = append(list, text)
	}
	return strings.Join(list, ", ")
}

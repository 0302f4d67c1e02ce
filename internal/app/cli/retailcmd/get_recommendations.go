package retailcmd

import (
	"cmp"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/httpapi/retailapi"
	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/operators/event"
)

func newGetRecommendations() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "recommendations TYPE:VALUE",
		Short:   "Show the best items for a customer that are in stock at a place, and why",
		Example: "  anabranch get recommendations loyalty:shopper-1 --location sanlitun --limit 5",
	}
	cmd.Flags().String("location", "", "where the items must be in stock; by default the store that the customer is in, or else any place")
	cmd.Flags().Int64("limit", 10, "the most items, up to 50")
	cmd.Flags().Bool("only-new", false, "leave out what the customer has bought, looked at or been offered")
	cmd.Flags().Bool("ignore-rest", false, "also list what was recently bought or offered")
	return api.NewLookupCommand(cmd, "/v1/customers/{type}/{value}/recommendations",
		viewOfCustomer(renderRecommendations, "recommendations"))
}

func renderRecommendations(a *retailapi.Recommendations, w *ui.Page) {
	w.Printf("for %s at %s: %d in stock, of %s\n", a.Customer, cmp.Or(a.Location, "any place"), len(a.Items), ui.Plural(a.Asked, "candidate"))
	if a.OptedOut {
		w.Println("the customer has opted out, so their history is not used")
	}
	t, words := ui.NewTable("SKU", ">STOCK", "NEW", "CONSENT", "WHY"), map[bool]string{true: "yes", false: "no"}
	for _, x := range a.Items {
		t.AddRow(x.SKU, event.FormatUnits(x.Stock, x.Decimals), words[x.New], words[x.Consent], x.Message)
	}
	w.PrintFilledTables(t)
}

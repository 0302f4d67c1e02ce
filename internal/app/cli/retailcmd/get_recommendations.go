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
		Short:   "Recommend in-stock items for a customer, with reasons",
		Example: "  anabranch get recommendations loyalty:shopper-1 --location sanlitun --limit 5",
	}
	cmd.Flags().String("location", "",
		"where the items must be in stock; defaults to the customer's current store, or else any location")
	cmd.Flags().Int64("limit", 10, "maximum number of items, up to 50")
	cmd.Flags().Bool("only-new", false, "omit items that the customer has bought, viewed or been offered")
	cmd.Flags().Bool("ignore-rest", false, "include items in cooldown after a recent purchase or offer")
	return api.NewLookupCommand(cmd, "/v1/customers/{type}/{value}/recommendations",
		viewOfCustomer(renderRecommendations, "recommendations"))
}

func renderRecommendations(a *retailapi.Recommendations, w *ui.Page) {
	w.Printf("for %s at %s: %d in stock, of %s\n",
		a.Customer, cmp.Or(a.Location, "any location"), len(a.Items), ui.Plural(a.Asked, "candidate"))
	if a.OptedOut {
		w.Println("the customer has opted out, so their history is not used")
	}
	t, words := ui.NewTable("SKU", ">STOCK", "NEW", "CONSENT", "WHY"), map[bool]string{true: "yes", false: "no"}
	for _, x := range a.Items {
		t.AddRow(x.SKU, event.FormatUnits(x.Stock, x.Decimals), words[x.New], words[x.Consent], x.Message)
	}
	w.PrintFilledTables(t)
}

package retailcmd

import (
	"github.com/spf13/cobra"

	"anabranch.dev/connectors/httpapi/retailapi"
	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
)

// newAction groups the commands about next best actions. They change no state.
func newAction() *cobra.Command {
	return ui.NewGroup("action", "Rank the next best actions for a customer",
		"  anabranch action next phone:+8613800138000",
		newActionNext())
}

func newActionNext() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "next TYPE:VALUE",
		Short: "Rank a customer's possible actions, and show why any are ruled out",
		Long: `For staff who are talking to the customer. The command sends no alert and does not count
towards frequency caps. By default it uses the customer's current location or open case.`,
		Example: "  anabranch action next phone:+8613800138000 --location sanlitun --sku glasses-7",
		Args:    cobra.ExactArgs(1),
	}
	flags := map[string]*string{}
	for name, usage := range map[string]string{
		"trigger":  "trigger to rank actions for, such as visit.started",
		"location": "the customer's location",
		"sku":      "SKU that the customer asks for",
	} {
		flags[name] = cmd.Flags().String(name, "", usage)
	}
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, args []string) error {
		typ, value, err := parseIdentifier(args[0])
		if err != nil {
			return err
		}
		question := map[string]any{"customer": map[string]string{"type": typ, "value": value}}
		given := map[string]string{}
		for name, text := range flags {
			if *text != "" {
				given[name] = *text
			}
		}
		if len(given) > 0 {
			question["context"] = given
		}
		return printAnswer(cmd.Context(), c, out, api.Post(question, "actions"), renderActions)
	})
}

func renderActions(a *retailapi.Actions, w *ui.Page) {
	t := ui.NewTable("NEXT", "FOR", ">PRIORITY", "TELL", "ABOUT", "WHY NOT")
	best := ""
	for i := range a.Ranked {
		r := &a.Ranked[i]
		why := describeFate(r.Reason)
		if !r.Allowed && why == "" {
			why = "the customer's contact history is not available yet"
		}
		if r.Allowed && best == "" && r.Message != "" {
			best = r.Message
		}
		t.AddRow(r.Action, r.Rule, roundDecimal(r.Score.Priority), formatAddressee(r.To), r.SKU, why)
	}
	w.PrintTable(t)
	if best != "" {
		w.Printf("\nsay: %s", best)
	}
	w.Printf("\nranked for %s, policy %s version %d\n", joinNonEmpty(a.Trigger, " at ", a.Location), a.Policy.Name, a.Policy.Version)
}

package cli

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/url"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/operators"
)

// addLists adds the command list, if the plan has lists and the program no command of that name.
// The faults of a plan are left to the commands that check or run it.
func (p *Program) addLists(root *cobra.Command) {
	plan, err := p.Plan()
	if taken, _, _ := root.Find([]string{"list"}); err != nil || taken != root {
		return
	}
	lists, _ := httpapi.FindLists(plan)
	if len(lists) == 0 {
		return
	}
	cmd := &cobra.Command{Use: "list", Short: "List and search stored data, page by page",
		Example: "  " + p.Name + " list " + lists[0].Name + " --limit 10"}
	for _, l := range lists {
		cmd.AddCommand(p.newListCommand(l))
	}
	root.AddCommand(cmd)
}

func (p *Program) newListCommand(l operators.List) *cobra.Command {
	help := "List " + strings.ToLower(l.Help[:1]) + l.Help[1:]
	cmd := &cobra.Command{Use: l.Name, Short: help, Args: cobra.NoArgs, Example: "  " + p.Name + " list " + l.Name + " --all -o json",
		Long: help + ".\nRepeat a filter to match any of several values. Endpoint: GET /v1/" + l.Name + "."}
	flags := cmd.Flags()
	for _, f := range l.Filters {
		name := strings.ReplaceAll(f.Name, "_", "-")
		if f.IsSwitch() {
			flags.Bool(name, false, f.Help)
			continue
		}
		if f.Values != nil {
			f.Help += ": " + strings.Join(f.Values, ", ")
		}
		flags.StringArray(name, nil, f.Help)
	}
	if l.Ranking.Name != "" {
		flags.String(operators.SortParameter, "", l.Ranking.Name+": "+l.Ranking.Help)
	}
	flags.String("prefix", "", "only items with this id prefix")
	flags.String("from", "", "only items at or after this date or time")
	flags.String("until", "", "only items before this date or time")
	flags.String("after", "", "pagination cursor from the previous page")
	flags.Int("limit", 50, "items on a page, at most 1000")
	api.AddConsistencyFlag(cmd)
	var parameters []*pflag.Flag
	flags.VisitAll(func(f *pflag.Flag) { parameters = append(parameters, f) })
	all := flags.Bool("all", false, "read all pages; as JSON, print one item on each line")
	return api.NewCommand(cmd, func(client *api.Client, out *ui.Output, _ []string) error {
		query := api.EncodeFlags(parameters)
		if *all {
			query.Set("limit", cmp.Or(query.Get("limit"), "1000"))
		}
		return printPages(cmd, client, out, query, *all)
	})
}

func printPages(cmd *cobra.Command, client *api.Client, out *ui.Output, query url.Values, all bool) error {
	for {
		doc, err := client.Send(cmd.Context(), api.Get(query, cmd.Name()))
		if err != nil {
			return err
		}
		var page httpapi.Page
		if err := json.Unmarshal(doc, &page); err != nil {
			return fmt.Errorf("the response is not a valid list page: %w", err)
		}
		if all && out.String() != "table" {
			for i := 0; i < len(page.Items) && err == nil; i++ {
				err = out.PrintRecord(page.Items[i], nil)
			}
		} else {
			err = out.PrintDocument(doc, func(w *ui.Page) { w.PrintItems(page.Items, "no "+cmd.Name()+" found") })
		}
		switch {
		case err != nil:
			return err
		case all && page.Next != "":
			query.Set("after", page.Next)
			continue
		case page.Next != "" && out.String() == "table":
			ui.Printf(cmd.ErrOrStderr(), "there are more items: add --all, or --after=%s\n", page.Next)
		}
		if page.Since != "" {
			ui.Printf(cmd.ErrOrStderr(),
				"items from before %s are omitted: raise limits.index_memory to list them\n", page.Since)
		}
		return nil
	}
}

package cli

import (
	"net/url"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
)

// NewQuery returns the command that asks the operators of a user's topology.
func NewQuery(p *Program) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "query STAGE QUERY KEY [QUESTION]",
		Short: "Query an operator's state for one key",
		Long: `Runs a query that an operator declares with operators.Answers, through any node.
QUESTION is a JSON object with the query's parameters. Without arguments, the command
lists the queries. Endpoint: GET /v1/queries/STAGE/QUERY/KEY?question=QUESTION.`,
		Example: "  " + p.Name + " query STAGE QUERY KEY\n  " + p.Name + " query STAGE QUERY KEY '{\"limit\":10}' -o json",
		Args:    cobra.MaximumNArgs(4),
	}
	consistency := api.AddConsistencyFlag(cmd)
	return api.NewCommand(cmd, func(client *api.Client, out *ui.Output, args []string) error {
		if err := p.checkQueryArgs(args); err != nil {
			return err
		}
		params := url.Values{"consistency": {*consistency}}
		if len(args) == 4 {
			params.Set("question", args[3])
		}
		doc, err := client.Send(cmd.Context(), api.Get(params, "queries", args[0], args[1], args[2]))
		if err != nil {
			return err
		}
		return out.PrintDocument(doc, func(w *ui.Page) { w.PrintYAML(doc) })
	})
}

func (p *Program) checkQueryArgs(args []string) error {
	plan, err := p.Plan()
	if err != nil {
		return err
	}
	queries := httpapi.ListQueries(plan, p.Features...)
	if len(queries) == 0 {
		return ui.Usagef("topology %s has no query: declare one with operators.Answers", plan.Name)
	}
	if len(args) >= 3 && slices.Contains(queries, plan.Query(args[0], args[1])) {
		return nil
	}
	var forms []string
	for _, q := range queries {
		forms = append(forms, "\n  "+p.Name+" query "+q.Stage+" "+q.Name+" KEY")
	}
	return ui.Usagef("specify a query and a key:%s", strings.Join(forms, ""))
}

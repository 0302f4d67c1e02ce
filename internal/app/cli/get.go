package cli

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/topology"
)

// LookupView replaces parts of the get command that is derived from a lookup.
type LookupView struct {
	Print   api.View
	Example string   // the arguments after the command's name
	Sets    []string // the parameters that Print decides on, which therefore have no flag
}

// addLookups adds a get command for each lookup of the plan, and get itself if the program has none.
func (p *Program) addLookups(root *cobra.Command) {
	var commands []*cobra.Command
	plan, err := p.Plan()
	if err == nil {
		commands, err = p.newLookupCommands(plan)
	}
	if len(commands) == 0 && err == nil {
		return
	}
	get, _, _ := root.Find([]string{"get"})
	if get == root {
		get = &cobra.Command{Use: "get", Short: "Look up stored data by key", Hidden: err != nil}
		root.AddCommand(get)
	}
	if err != nil { // said instead of "unknown command"
		get.DisableFlagParsing, get.Args = true, cobra.ArbitraryArgs
		get.RunE = func(*cobra.Command, []string) error { return err }
		return
	}
	get.Example = cmp.Or(get.Example, commands[0].Example)
	get.AddCommand(commands...)
}

func (p *Program) newLookupCommands(plan *topology.Plan) (commands []*cobra.Command, err error) {
	lookups, err := httpapi.ListLookups(plan, p.Features...)
	for _, l := range lookups {
		commands = append(commands, p.newLookupCommand(l, p.LookupViews[l.Name]))
	}
	return commands, err
}

func (p *Program) newLookupCommand(l httpapi.Lookup, view LookupView) *cobra.Command {
	key, help := strings.ToUpper(l.Key), strings.TrimSuffix(l.Lookup.Help, ".")
	if word, rest, _ := strings.Cut(help+" ", " "); word == "" || word[1:] == strings.ToLower(word[1:]) { // but not "SKUs"
		help = strings.TrimSpace(strings.ToLower(word) + " " + rest)
	}
	cmd := &cobra.Command{
		Use:     strings.TrimSpace(l.Name + " " + key),
		Short:   "Show " + help,
		Long:    "Show " + help + ".\nEndpoint: GET " + l.Lookup.Route + ".",
		Example: "  " + p.Name + " get " + l.Name + " " + cmp.Or(view.Example, strings.TrimSpace(key+" -o yaml")),
	}
	for _, parameter := range l.Parameters {
		if slices.Contains(view.Sets, parameter.Name) {
			continue
		}
		name, schema, usage := strings.ReplaceAll(parameter.Name, "_", "-"), parameter.Schema, httpapi.ExplainParameter(parameter)
		if schema.Type == "boolean" {
			cmd.Flags().Bool(name, schema.Default == true, usage)
			continue
		}
		kind := cmp.Or(flagKinds[schema.Format], flagKinds[schema.Type])
		cmd.Flags().Var(&parameterFlag{kind, fmt.Sprint(cmp.Or[any](schema.Default, ""))}, name, usage)
	}
	if view.Print == nil {
		view.Print = printAnyAnswer
	}
	return api.NewLookupCommand(cmd, l.Lookup.Route, view.Print)
}

// flagKinds names, for help, what a parameter of a JSON Schema type or format takes.
var flagKinds = map[string]string{"integer": "int", "number": "decimal", "string": "string", "date-time": "time"}

// parameterFlag is a pflag.Value that passes its text on. The node checks it, as it does for any client.
type parameterFlag struct{ kind, text string }

func (f *parameterFlag) Type() string   { return f.kind }
func (f *parameterFlag) String() string { return f.text }

func (f *parameterFlag) Set(text string) error {
	f.text = text
	return nil
}

func printAnyAnswer(ctx context.Context, l *api.Lookup) error {
	doc, err := l.Client.Send(ctx, l.Request())
	if err != nil {
		return err
	}
	return l.Out.PrintDocument(doc, func(w *ui.Page) { w.PrintObject(doc) })
}

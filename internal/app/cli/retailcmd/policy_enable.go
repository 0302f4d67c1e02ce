package retailcmd

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/httpapi/clusterapi"
	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/policy"
)

func newPolicyEnable() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "enable FEATURE",
		Short: "Enable a feature without changing the rest of its policy",
		Long: `Publishes a copy of the active policy with the feature enabled. 'cluster status' lists
the disabled features.

Three features need --declare: traits takes NAME=VALUE,VALUE, segments takes
NAME=CONDITION, and availability-topic takes a location group. An existing declaration
with the same name is not changed.`,
		Example: "  anabranch policy enable coupons\n  " + policy.FindSwitch("traits").Command(),
		Args:    cobra.ExactArgs(1),
	}
	for _, s := range policy.Switches {
		cmd.ValidArgs = append(cmd.ValidArgs, s.Name)
	}
	declared := cmd.Flags().StringArray("declare", nil, "a trait, segment or location group to add; may be repeated")
	author := cmd.Flags().String("author", "", "author to record in the policy's history")
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, args []string) error {
		s := policy.FindSwitch(args[0])
		if s == nil {
			return ui.Usagef("there is no feature %q; the features are %s", args[0], strings.Join(cmd.ValidArgs, ", "))
		}
		inForce, doc, err := api.Call[answer[policyAnswer]](cmd.Context(), c, api.Get(nil, "policies", s.Policy))
		if err != nil {
			return err
		}
		next, err := draftEnabled(doc, s, *declared, *author)
		if err != nil {
			return err
		}
		if next == nil {
			return out.PrintDocument(doc, func(w *ui.Page) { w.Printf("%s is on already\n", s.Name) })
		}
		if hasExpectedVersions(cmd.Context(), c) {
			next["expected_version"] = inForce.value.Current.Version + 1 // without a shadow, the one in force is the newest
		}
		err = printAnswer(cmd.Context(), c, out, api.Post(next, "policies"), (*policyAnswer).renderTables)
		if api.ProblemCode(err) == operators.CodeLevelNeeded {
			return fmt.Errorf("%s needs a newer feature level; run 'anabranch cluster upgrade' first: %w", s.Name, err)
		}
		return err
	})
}

// hasExpectedVersions reports whether the cluster can refuse a policy that would overwrite another's. If its level
// can't be read, the publication goes unguarded, as it does in earlier releases.
func hasExpectedVersions(ctx context.Context, c *api.Client) bool {
	s, _, err := api.Call[clusterapi.ClusterBody](ctx, c, api.Get(nil, "cluster"))
	return err == nil && s.LevelInForce >= feature.ExpectedVersions
}

// draftEnabled returns the policy to publish, or nil if it would equal the one in force. It edits the node's JSON,
// so that settings which this build does not know are kept.
func draftEnabled(answer []byte, s *policy.Switch, declared []string, author string) (map[string]any, error) {
	var inForce struct{ Current, Shadow map[string]any }
	decoder := json.NewDecoder(bytes.NewReader(answer))
	decoder.UseNumber()
	err := decoder.Decode(&inForce)
	section, found := inForce.Current[s.Policy].(map[string]any)
	if err != nil || !found {
		return nil, fmt.Errorf("the response has no policy %s; check that 'anabranch cluster upgrade' has run", s.Policy)
	}
	before := fmt.Sprint(section)
	if err := addDeclarations(section, s, declared); err != nil {
		return nil, err
	}
	setSwitch(section, s.Field)
	switch {
	case fmt.Sprint(section) == before:
		return nil, nil
	case inForce.Shadow != nil:
		return nil, fmt.Errorf("not enabled: a new version of the policy %s would end its running shadow comparison; "+
			"to proceed, set %s in a policy file and publish the file", s.Policy, s.Field)
	}
	return map[string]any{"name": s.Policy, "author": author, "comment": "switched on " + s.Name, s.Policy: section}, nil
}

// setSwitch sets the field at a dotted path to true, unless it is a list.
func setSwitch(object map[string]any, path string) {
	name, rest, isNested := strings.Cut(path, ".")
	_, isList := object[name].([]any)
	switch {
	case isNested:
		inner, exists := object[name].(map[string]any)
		if !exists {
			inner = map[string]any{}
			object[name] = inner
		}
		setSwitch(inner, rest)
	case !isList:
		object[name] = true
	}
}

// addDeclarations adds the arguments of --declare to the list that a feature needs.
func addDeclarations(section map[string]any, s *policy.Switch, declared []string) error {
	if s.Example == "" {
		if len(declared) > 0 {
			return ui.Usagef("%s takes no --declare", s.Name)
		}
		return nil
	}
	field := s.Field
	if s.Policy == policy.NameTraits {
		field = "declared"
	}
	list, _ := section[field].([]any)
	for _, text := range declared {
		name, item := parseDeclaration(s.Policy, text)
		if item == nil {
			return ui.Usagef("--declare %q has no value; example: %s", text, s.Command())
		}
		if !slices.ContainsFunc(list, func(other any) bool { return isDeclarationOf(other, name) }) {
			list = append(list, item)
		}
	}
	if len(list) == 0 {
		return ui.Usagef("%s needs --declare, as in: %s", s.Name, s.Command())
	}
	section[field] = list
	return nil
}

// parseDeclaration returns no item if a name lacks its value.
func parseDeclaration(policyName, text string) (name string, item any) {
	name, value, _ := strings.Cut(text, "=")
	switch {
	case policyName == policy.NameStock:
		return text, text
	case value == "":
		return name, nil
	case policyName == policy.NameTraits:
		return name, map[string]any{"trait": name, "values": strings.Split(value, ",")}
	}
	return name, map[string]any{"segment": name, "when": value}
}

func isDeclarationOf(item any, name string) bool {
	object, _ := item.(map[string]any)
	return item == name || object["trait"] == name || object["segment"] == name
}

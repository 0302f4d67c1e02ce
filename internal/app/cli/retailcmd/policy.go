package retailcmd

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
)

// newPolicy groups the policy commands. Only publish and enable change the cluster; check needs no
// node.
func newPolicy() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "policy",
		Short: "Show, check and publish the policies that shape decisions",
		Long: `The main policies are allocation (order sourcing), actions (next best actions), value
(customer value), identity (identity resolution) and stock (RFID tags, shelves, gates
and proposals). See docs/guides/policies.md for the steps, and
docs/reference/policies.md for all policies and their fields.`,
		Example: "  anabranch policy get allocation -o json",
	}
	cmd.AddCommand(newPolicyGet(), newPolicyHistory(), newPolicyDiff(), newPolicyCheck(), newPolicyPublish(), newPolicyEnable())
	return cmd
}

const policyRoute = "/v1/policies/{name}"

var printPolicy = viewOf((*policyAnswer).renderTables)

func newPolicyGet() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "get NAME",
		Short:   "Show the active policy and any shadow comparison; version 0 is the built-in default",
		Example: "  anabranch policy get allocation",
	}
	cmd.Flags().Bool("history", false, "also show the stored versions, newest first")
	return api.NewLookupCommand(cmd, policyRoute, printPolicy)
}

func newPolicyHistory() *cobra.Command {
	return api.NewLookupCommand(&cobra.Command{
		Use:     "history NAME",
		Short:   "Show the stored versions of a policy, newest first",
		Example: "  anabranch policy history allocation",
	}, policyRoute, func(ctx context.Context, l *api.Lookup) error {
		l.Query.Set("history", "true")
		return printPolicy(ctx, l)
	})
}

func newPolicyCheck() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "check",
		Short:   "Check a policy document without a node; exit code 3 if anything is wrong",
		Example: "  anabranch policy check -f policy.yaml",
		Args:    cobra.NoArgs,
	}
	var file string
	addPolicyFileFlag(cmd, &file)
	out := ui.AddOutputFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		_, faults, err := checkPolicyFile(cmd.InOrStdin(), file, false)
		if err != nil {
			return err
		}
		result := struct {
			File   string   `json:"file"`
			Faults []string `json:"faults"`
		}{file, faults}
		err = out.PrintValue(result, func(w *ui.Page) {
			if len(faults) == 0 {
				w.Printf("%s: good\n", file)
			}
			for _, f := range faults {
				w.Printf("%s: %s\n", file, f)
			}
		})
		if err == nil && len(faults) > 0 {
			err = ui.Findingsf("%s: %s", file, ui.Plural(len(faults), "fault"))
		}
		return err
	}
	return cmd
}

func newPolicyPublish() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "publish",
		Short: "Publish the next version of a policy",
		Long: `The file is YAML or JSON with name, author, comment and the rules. Later decisions
reference the new version. A shadow policy affects no orders: its choices are only
compared with the real decisions, until the next version is published.`,
		Example: "  anabranch policy publish -f policy.yaml --shadow",
		Args:    cobra.NoArgs,
	}
	var file string
	var shadow bool
	addPolicyFileFlag(cmd, &file)
	cmd.Flags().BoolVar(&shadow, "shadow", false, "compare this policy with the active policy without activating it")
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, _ []string) error {
		body, faults, err := checkPolicyFile(cmd.InOrStdin(), file, shadow)
		if err != nil {
			return err
		}
		if len(faults) > 0 {
			return fmt.Errorf("%s: not published, %s:\n  %s", file, ui.Plural(len(faults), "fault"), strings.Join(faults, "\n  "))
		}
		return printAnswer(cmd.Context(), c, out, api.Post(body, "policies"), (*policyAnswer).renderTables)
	})
}

func addPolicyFileFlag(cmd *cobra.Command, file *string) {
	cmd.Flags().StringVarP(file, "file", "f", "", "policy as YAML or JSON, - for standard input (required)")
}

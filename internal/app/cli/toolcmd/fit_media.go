package toolcmd

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/app/fit/media"
	"anabranch.dev/internal/lib/textfile"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// newFitMedia has internal/app/fit/media weigh media, and writes a credit policy.
func newFitMedia() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "media FILE",
		Short: "Fit media weights for the attribution policy (credit)",
		Long: `Computes each marketing medium's removal effect: the share of purchases that would be
lost without that medium.

FILE is a CSV file with the columns path, bought and left. path lists media touchpoints
in order, such as "video > search". bought counts the people who then bought, and left
counts the people who did not. The policy is enabled, and its other settings come from
the built-in policy: review the file before you publish it.`,
		Example: "  anabranch fit media paths.csv\n  anabranch policy publish -f credit.yaml",
		Args:    cobra.ExactArgs(1),
	}
	var file string
	addPolicyFileFlags(cmd, &file, policy.NameCredit)
	out := ui.AddOutputFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		weights, notes, err := weighMedia(args[0])
		if err != nil {
			return err
		}
		for _, note := range notes {
			ui.Printf(cmd.ErrOrStderr(), "anabranch: %s\n", note)
		}
		p := event.DefaultCreditPolicy()
		p.Enabled, p.MediaModel, p.MediaWeights = true, event.MediaWeights, weights
		published := &event.PolicyPublished{Name: policy.NameCredit, Comment: "media weighed by their removal effect", Credit: p}
		if err := writePolicy(cmd.OutOrStdout(), file, published, p); err != nil || file == "-" {
			return err
		}
		doc, err := wire.MarshalJSON(p)
		if err != nil {
			return err
		}
		return out.PrintDocument(doc, func(w *ui.Page) {
			t := ui.NewTable("MEDIUM", "REMOVAL EFFECT")
			for _, m := range weights {
				t.AddRow(m.Name, m.Weight.String())
			}
			w.PrintTable(t)
			w.Printf("\nwritten to %s; see 'anabranch policy publish -f %[1]s'\n", file)
		})
	}
	return cmd
}

// arrows are the other ways in which people separate the steps of a path.
var arrows = strings.NewReplacer("-->", ">", "->", ">", "=>", ">", "→", ">")

// weighMedia returns the media of a file of paths, the weightiest first, and what was assumed about the file.
func weighMedia(file string) (weights []event.MediaWeight, notes []string, err error) {
	const path, bought, left = 0, 1, 2
	t, err := textfile.OpenTable(file, "path", "bought", "left")
	if err != nil {
		return nil, nil, err
	}
	defer t.Close()
	var chain media.Chain
	var rows int
	var sum, last [2]int64 // of bought and left; the sum is without the last row
	for ; t.Next(); rows++ {
		sum, last = [2]int64{sum[0] + last[0], sum[1] + last[1]}, [2]int64{t.Int(bought), t.Int(left)}
		var steps []string
		for name := range strings.SplitSeq(arrows.Replace(t.Text(path)), ">") {
			if name = strings.TrimSpace(name); name != "" {
				steps = append(steps, name)
			} else if t.Text(path) != "" { // an empty path is of those who met no medium
				t.Reject(path, "has a step without a name; put a medium on both sides of each >")
			}
		}
		for _, column := range []int{bought, left} {
			if t.Int(column) < 0 {
				t.Reject(column, "is negative")
			}
		}
		if chain.AddPath(steps, t.Int(bought), t.Int(left)); len(chain.Media) > policy.MaxMediaWeights {
			t.Reject(path, fmt.Sprintf("exceeds the limit of %d distinct media per policy", policy.MaxMediaWeights))
		}
	}
	if err := t.Err(); err != nil {
		return nil, nil, err
	}
	for i, effect := range chain.ComputeRemovalEffects() {
		weights = append(weights, event.MediaWeight{Name: chain.Media[i], Weight: state.Decimal(math.Round(effect * float64(state.One)))})
	}
	slices.SortFunc(weights, func(a, b event.MediaWeight) int {
		return cmp.Or(cmp.Compare(b.Weight, a.Weight), cmp.Compare(a.Name, b.Name))
	})
	if len(weights) == 0 || weights[0].Weight == 0 {
		return nil, nil, fmt.Errorf("%s: no path with a marketing touchpoint led to a purchase, "+
			"so there are no attribution weights to fit", file)
	}
	if notes = t.Notes(); rows > 2 && last == sum {
		notes = append(notes, file+": the last row was read as a path, but is the sum of the others; if it is a total, delete it and fit again")
	}
	return weights, notes, nil
}

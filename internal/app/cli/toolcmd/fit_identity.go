package toolcmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/app/fit/identity"
	"anabranch.dev/internal/lib/textfile"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity/matching"
	"anabranch.dev/operators/identity/matching/keyed"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// newFitIdentity reads a CSV file, has internal/app/fit/identity fit the matching model, and
// writes an identity policy.
func newFitIdentity() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "identity FILE.csv",
		Short: "Fit the model that matches records of the same person",
		Long: `The file is CSV with a header. Each row describes a person, and several rows may
describe the same one; no labels are needed. Fields are hashed with the cluster's key
before fitting, so the policy holds only weights and keyed hashes.

Two rows are compared only if they share a blocking key (--block): a field, ~field for a
phonetic match, or several fields joined by +. By default, the command chooses blocking
keys from all fields and field pairs, and a match threshold that does not merge rows
that look like different people overall. Other settings come from the built-in policy:
review the file before you publish it.`,
		Example: `  anabranch fit identity persons.csv --key people.key --field surname,born,city
  anabranch policy publish -f identity.yaml`,
		Args: cobra.ExactArgs(1),
	}
	var file, keyFile string
	var fields, blocks []string
	addPolicyFileFlags(cmd, &file, policy.NameIdentity)
	cmd.Flags().StringVar(&keyFile, "key", "", "file with the cluster's pseudonym key (required)")
	cmd.Flags().StringSliceVar(&fields, "field", nil, "columns that describe a person; by default all but the first")
	cmd.Flags().StringSliceVar(&blocks, "block", nil, "blocking keys: only rows that share one are compared")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if keyFile == "" {
			return ui.Usagef("--key is missing: specify the cluster's pseudonym key file (privacy.pseudonym_key_file)")
		}
		key, err := wire.LoadKey(keyFile)
		if err != nil {
			return err
		}
		fields, persons, err := readPersons(args[0], fields, key.Hasher())
		if err != nil {
			return err
		}
		given, threshold := len(blocks) > 0, state.Decimal(matchThreshold)
		if !given {
			blocks = identity.ProposeBlocks(fields, persons)
		}
		parsed, err := parseBlocks(blocks, fields)
		if err != nil {
			return err
		}
		pairs := identity.CandidatePairs(persons, parsed)
		m, err := identity.Fit(fields, persons, pairs)
		if err != nil {
			return fmt.Errorf("%s: %w", args[0], err)
		}
		if !given {
			if blocks, parsed, threshold = minimiseBlocks(m, persons, blocks, parsed); len(blocks) == 0 {
				return fmt.Errorf("%s: no two rows appear to describe the same person, so the model can't be fitted", args[0])
			}
			pairs = identity.CandidatePairs(persons, parsed)
		}
		p := &event.PolicyPublished{Name: policy.NameIdentity, Comment: fmt.Sprintf("matching fitted to %d descriptions", len(persons)),
			Identity: policy.Default(policy.NameIdentity).Identity}
		p.Identity.Matching = policy.EncodeModel(m, blocks, threshold)
		if err := writePolicy(cmd.OutOrStdout(), file, p, p.Identity); err != nil || file == "-" {
			return err
		}
		var page ui.Page
		renderMatching(&page, m, persons, pairs, threshold, file)
		return page.FlushTo(cmd.OutOrStdout())
	}
	return cmd
}

// matchThreshold is log₂ of the odds of a probability of 0.99, in millionths.
const matchThreshold = 6_629_357

// readPersons reads a CSV file and returns its fields hashed.
func readPersons(path string, fields []string, h *keyed.Hasher) ([]string, []identity.Person, error) {
	t, err := textfile.OpenTable(path, fields...)
	if err != nil {
		return nil, nil, err
	}
	defer t.Close()
	first := 0
	if len(fields) == 0 {
		fields, first = t.Columns[1:], 1
	}
	if len(fields) > matching.MaxFields {
		return nil, nil, fmt.Errorf("%s: %d columns describe a person, but at most %d are allowed: "+
			"select the most distinctive columns with --field",
			path, len(fields), matching.MaxFields)
	}
	var persons []identity.Person
	for t.Next() {
		var p identity.Person
		for i, field := range fields {
			p.Fields = append(p.Fields, h.Value(field, t.Value(first+i)))
		}
		persons = append(persons, p)
	}
	if err := t.Err(); err != nil {
		return nil, nil, err
	}
	return fields, persons, nil
}

// minimiseBlocks returns a few blocks and a threshold that find the matches and merge no
// strangers.
func minimiseBlocks(m *matching.Model, persons []identity.Person, blocks []string, parsed []matching.Block) (few []string, same []matching.Block, threshold state.Decimal) {
	chosen, threshold := identity.ChooseBlocks(m, persons, parsed, matchThreshold)
	for _, i := range chosen {
		few, same = append(few, blocks[i]), append(same, parsed[i])
	}
	return few, same, threshold
}

func parseBlocks(blocks, fields []string) (parsed []matching.Block, err error) {
	for _, text := range blocks {
		block, err := matching.ParseBlock(text, fields)
		if err != nil {
			return nil, ui.Usagef("--block %s: %v", text, err)
		}
		parsed = append(parsed, block)
	}
	return parsed, nil
}

func renderMatching(w *ui.Page, m *matching.Model, persons []identity.Person, pairs []identity.Pair, threshold state.Decimal, file string) {
	t := ui.NewTable("FIELD", ">EQUAL", ">CLOSE", ">SIMILAR", ">SAME TONE", ">DIFFERENT", ">COMMON VALUES")
	for _, f := range m.Fields {
		row := []any{f.Name}
		for _, weight := range f.Weights {
			row = append(row, (weight / 10_000 * 10_000).String())
		}
		t.AddRow(append(row, len(f.Common))...)
	}
	w.PrintTable(t)
	found := map[int]bool{}
	for _, cluster := range identity.FindClusters(m, persons, pairs, threshold) {
		found[cluster] = true
	}
	w.Printf("\n%d descriptions, %d pairs compared: %d persons\nwritten to %s; see 'anabranch policy publish -f %s'\n",
		len(persons), len(pairs), len(found), file, file)
}

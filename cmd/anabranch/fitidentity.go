package main

import (
	"encoding/csv"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/fit/identity"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity/matching"
	"anabranch.dev/operators/identity/matching/keyed"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// certain is log₂ of the odds of a probability of 0.99, in millionths.
const certain = 6_629_357

func newFitIdentity() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "identity FILE.csv",
		Short: "Fit how likely two descriptions of persons mean the same one",
		Long: `The file is a CSV table with a header; each row describes a person, and several may
describe one. Nobody needs to know which. Fields are hashed under the cluster's key before
anything is learned of them; the policy holds weights and keyed hashes only.

Persons are compared if they agree on a block: a field, or ~field for how it sounds, or
several joined by +. Without --block these are as few as it takes, of each field alone and
each two by sound. All else is as in the built-in policy: edit the file before you publish it.`,
		Example: `  anabranch fit identity persons.csv --key people.key --field surname,born,city
  anabranch policy publish -f identity.yaml`,
		Args: cobra.ExactArgs(1),
	}
	var file, keyFile string
	var fields, blocks []string
	addFitted(cmd, &file, policy.NameIdentity)
	cmd.Flags().StringVar(&keyFile, "key", "", "file with the cluster's pseudonym key (required)")
	cmd.Flags().StringSliceVar(&fields, "field", nil, "columns that describe a person; by default all but the first")
	cmd.Flags().StringSliceVar(&blocks, "block", nil, "what two persons must agree on to be compared")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if keyFile == "" {
			return usagef("--key is missing: name the file that privacy.pseudonym_key_file names")
		}
		key, err := wire.LoadKey(keyFile)
		if err != nil {
			return err
		}
		fields, persons, err := readPersons(args[0], fields, key.Hasher())
		if err != nil {
			return err
		}
		given := len(blocks) > 0
		if !given {
			blocks = standardBlocks(fields)
		}
		parsed, err := parseBlocks(blocks, fields)
		if err != nil {
			return err
		}
		pairs := identity.Pairs(persons, parsed)
		m, err := identity.Fit(fields, persons, pairs)
		if err != nil {
			return fmt.Errorf("%s: %w", args[0], err)
		}
		if !given {
			if blocks, parsed = fewest(m, persons, blocks, parsed); len(blocks) == 0 {
				return fmt.Errorf("%s: no two descriptions are of one person", args[0])
			}
			pairs = identity.Pairs(persons, parsed)
		}
		p := &event.PolicyPublished{Name: policy.NameIdentity, Comment: fmt.Sprintf("matching fitted to %d descriptions", len(persons)),
			Identity: policy.Default(policy.NameIdentity).Identity}
		p.Identity.Matching = policy.OfMatching(m, blocks, certain)
		if err := writeFitted(cmd.OutOrStdout(), file, p, p.Identity); err != nil || file == "-" {
			return err
		}
		return showMatching(cmd.OutOrStdout(), m, persons, pairs, file)
	}
	return cmd
}

// readPersons reads a table and hashes the fields at once.
func readPersons(path string, fields []string, h *keyed.Hasher) ([]string, []identity.Person, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, nil, err
	}
	defer f.Close()
	in := csv.NewReader(f)
	in.TrimLeadingSpace = true
	rows, err := in.ReadAll()
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", path, err)
	}
	if len(rows) == 0 {
		return nil, nil, fmt.Errorf("%s: is empty", path)
	}
	head := rows[0]
	for i := range head {
		head[i] = strings.TrimSpace(head[i])
	}
	if len(fields) == 0 {
		fields = head[1:]
	}
	if len(fields) > matching.MaxFields {
		return nil, nil, fmt.Errorf("%s: %d columns to describe a person, at most %d: name those that tell persons apart with --field",
			path, len(fields), matching.MaxFields)
	}
	persons := make([]identity.Person, len(rows)-1)
	for _, field := range fields {
		column := slices.Index(head, field)
		if column < 0 {
			return nil, nil, fmt.Errorf("%s: has no column %q", path, field)
		}
		for i, row := range rows[1:] {
			persons[i].Fields = append(persons[i].Fields, h.Value(field, strings.TrimSpace(row[column])))
		}
	}
	return fields, persons, nil
}

func standardBlocks(fields []string) (blocks []string) {
	blocks = slices.Clone(fields)
	for i, a := range fields {
		for _, b := range fields[i+1:] {
			blocks = append(blocks, "~"+a+"+~"+b)
		}
	}
	return blocks
}

// fewest are as few of the blocks as find what all of them find.
func fewest(m *matching.Model, persons []identity.Person, blocks []string, parsed []matching.Block) (few []string, same []matching.Block) {
	for _, i := range identity.Cover(m, persons, parsed, certain) {
		few, same = append(few, blocks[i]), append(same, parsed[i])
	}
	return few, same
}

func parseBlocks(blocks, fields []string) (parsed []matching.Block, err error) {
	for _, text := range blocks {
		block, err := matching.ParseBlock(text, fields)
		if err != nil {
			return nil, usagef("--block %s: %v", text, err)
		}
		parsed = append(parsed, block)
	}
	return parsed, nil
}

func showMatching(w io.Writer, m *matching.Model, persons []identity.Person, pairs []identity.Pair, file string) error {
	t := newTable("FIELD", "EQUAL", "CLOSE", "SIMILAR", "SAME TONE", "DIFFERENT", "COMMON VALUES")
	numbers(t, "EQUAL", "CLOSE", "SIMILAR", "SAME TONE", "DIFFERENT", "COMMON VALUES")
	for _, f := range m.Fields {
		row := []any{f.Name}
		for _, weight := range f.Weights {
			row = append(row, (weight / 10_000 * 10_000).String())
		}
		t.AppendRow(append(row, len(f.Common)))
	}
	if err := render(w, t); err != nil {
		return err
	}
	found := map[int]bool{}
	for _, cluster := range identity.Clusters(m, persons, pairs, state.Decimal(certain)) {
		found[cluster] = true
	}
	_, err := fmt.Fprintf(w, "\n%d descriptions, %d pairs compared: %d persons\nwritten to %s; see 'anabranch policy publish -f %s'\n",
		len(persons), len(pairs), len(found), file, file)
	return err
}

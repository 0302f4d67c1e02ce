package retailcmd

import (
	"encoding/json"
	"fmt"
	"strings"

	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
)

// policyAnswer is the response that policy get, history and publish print as tables: the
// policy in force, its shadow and, if requested, its history.
type policyAnswer struct {
	Current policyVersion   `v:"current"`
	History []policyVersion `v:"history"`
	Shadow  *policyShadow   `v:"shadow"`
}

// policyVersion is one version of a policy. Its rules are printed as YAML.
type policyVersion struct {
	Name, Published, Author, Comment string
	Version                          int64
	Shadow                           bool
	VerifiedAuthor                   *event.VerifiedAuthor `json:"verified_author"`
	Rules                            json.RawMessage       `json:"-"` // from the field named after the policy
}

// UnmarshalJSON implements json.Unmarshaler.
func (v *policyVersion) UnmarshalJSON(doc []byte) error {
	type plain policyVersion
	if err := json.Unmarshal(doc, (*plain)(v)); err != nil {
		return err
	}
	var fields map[string]json.RawMessage
	if err := json.Unmarshal(doc, &fields); err != nil {
		return err
	}
	v.Rules = fields[v.Name]
	return nil
}

// policyShadow compares a shadow policy with the one in force.
type policyShadow struct {
	policy.ShadowState
	Policy policyVersion `v:"policy"`
}

func (p *policyAnswer) renderTables(w *ui.Page) {
	if len(p.History) > 0 {
		renderHistory(w, p)
		return
	}
	t := ui.NewTable("NAME", ">VERSION", "PUBLISHED", "AUTHOR", "COMMENT")
	v := p.Current
	t.AddRow(v.Name, v.Version, v.Published, describeAuthor(v.Author, v.VerifiedAuthor), v.Comment)
	w.PrintTable(t)
	w.Println()
	w.PrintYAML(v.Rules)
	if p.Shadow != nil {
		renderShadow(w, p.Shadow)
	}
}

func renderHistory(w *ui.Page, p *policyAnswer) {
	t := ui.NewTable("NAME", ">VERSION", "STATE", "PUBLISHED", "AUTHOR", "COMMENT")
	for _, v := range p.History {
		state := ""
		switch {
		case v.Version == p.Current.Version:
			state = "in force"
		case p.Shadow != nil && v.Version == p.Shadow.Policy.Version:
			state = "shadow"
		case v.Shadow:
			state = "was a shadow"
		}
		t.AddRow(v.Name, v.Version, state, v.Published, describeAuthor(v.Author, v.VerifiedAuthor), v.Comment)
	}
	w.PrintTable(t)
}

// maxShownDifferences limits the table; JSON has all that are stored.
const maxShownDifferences = 10

func renderShadow(w *ui.Page, s *policyShadow) {
	n := s.Counts
	w.Printf("\nshadow: version %d, %s compared, %d different; %d fill more, %d fill less, else %d cheaper, "+
		"%d more expensive\n",
		s.Policy.Version, ui.Plural(n.Compared, "decision"), n.Different, n.FillsMore, n.FillsLess, n.Cheaper, n.Dearer)
	if len(s.Differences) == 0 {
		return
	}
	t := ui.NewTable("ORDER", "ATTEMPT", "CHOSEN", "COST", "BY SHADOW", "COST", "ITS RULES")
	for _, d := range s.Differences[:min(len(s.Differences), maxShownDifferences)] {
		t.AddRow(d.Order, d.Attempt, formatSources(d.Chosen, d.Wanted), d.Chosen.Cost.String(), formatSources(d.Instead, d.Wanted), d.Instead.Cost.String(),
			strings.Join(d.Instead.Rules, ", "))
	}
	w.PrintTable(t)
}

func formatSources(c event.Choice, wanted int64) string {
	text := fmt.Sprintf("%d of %d", c.Filled, wanted)
	return joinNonEmpty(text, " from ", strings.Join(c.From, ", "))
}

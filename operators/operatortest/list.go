package operatortest

import (
	"fmt"
	"slices"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// showItems prints what one key contributes to a list.
func (s *Story) showItems(given fields) (string, error) {
	name, stage, key := takeString(given, "name"), s.plan.Stage(takeString(given, "stage")), takeString(given, "key")
	if record, ok := strings.CutPrefix(key, "last:"); ok {
		key = s.last[record]
	}
	var lists []operators.List
	if stage != nil {
		if lister, ok := stage.Operator.(operators.Lister); ok {
			lists = lister.Lists()
		}
	}
	i := slices.IndexFunc(lists, func(l operators.List) bool { return l.Name == name })
	if i < 0 || len(given) > 0 {
		return "", fmt.Errorf("want only a key, and a stage that has the list %q", name)
	}
	var p itemPrinter
	s.groupOfKey(stage.Name, key).core.ReadKey(stage, key, func(r operators.Reader) { lists[i].Read(r, &p) })
	return p.String(), nil
}

// itemPrinter is an [operators.Listing] that prints each item with its tags.
type itemPrinter struct {
	strings.Builder
	tags []string
}

func (p *itemPrinter) Add(string, state.Time)   { p.tags = nil }
func (p *itemPrinter) ReadAgain(state.Time)     {}
func (p *itemPrinter) IsWanted() bool           { return true }
func (p *itemPrinter) Selects(_, _ string) bool { return true }

func (p *itemPrinter) Tag(filter, value string) {
	if value != "" {
		p.tags = append(p.tags, filter+"="+value)
	}
}

func (p *itemPrinter) Show(item state.Visitable) { fmt.Fprintln(p, Print(item), p.tags) }

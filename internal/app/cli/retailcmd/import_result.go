package retailcmd

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"anabranch.dev/connectors/httpapi/retailapi/importbody"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/app/importfile"
)

// importResult is what the command prints.
type importResult struct {
	DryRun    bool                 `json:"dry_run"`
	Types     []*importCount       `json:"types"`
	Refused   []importfile.Refusal `json:"refused"`
	Shortages []importShortage     `json:"shortages"`
	Notes     []string             `json:"notes"`
	Doubts    []*importfile.Doubt  `json:"doubts,omitempty"`
	Preview   *importfile.Preview  `json:"preview"`
	Off       []route.FeatureOff   `json:"off,omitempty"`
}

type importCount struct {
	Type    string `json:"type"`
	Taken   int    `json:"taken"`
	Known   int    `json:"known"`
	Refused int    `json:"refused"`
}

type importShortage struct {
	Order string `json:"order"`
	importbody.ImportShortage
}

func (r *importResult) findCount(eventType string) *importCount {
	i := slices.IndexFunc(r.Types, func(c *importCount) bool { return c.Type == eventType })
	if i < 0 {
		i, r.Types = len(r.Types), append(r.Types, &importCount{Type: eventType})
	}
	return r.Types[i]
}

// maxShownRefusals bounds the refused rows in a table, since one wrong column refuses them all.
const maxShownRefusals = 50

// maxYAMLRefusals bounds memory, since the library builds a tree of 16 KiB for each.
//
// Limit (api): Rejected events that `anabranch import -o yaml` lists.
// Beyond (steps): The rest are only counted. `-o json` lists more.
const maxYAMLRefusals = 5_000

func (r *importResult) printResult(out *ui.Output, files *importfile.Import) error {
	r.Refused, r.Doubts, r.Preview = append([]importfile.Refusal{}, files.Refused...), files.Doubts, &files.Preview
	slices.SortStableFunc(r.Refused, func(a, b importfile.Refusal) int { return cmp.Or(cmp.Compare(a.File, b.File), a.Line-b.Line) })
	if out.String() == "yaml" {
		r.Refused = r.Refused[:min(len(r.Refused), maxYAMLRefusals)]
	}
	refused := 0
	for _, eventType := range slices.Sorted(maps.Keys(files.RefusedByType)) {
		r.findCount(eventType).Refused = files.RefusedByType[eventType]
		refused += files.RefusedByType[eventType]
	}
	err := out.PrintValue(r, func(w *ui.Page) {
		counts, short := ui.NewTable("EVENTS", ">TAKEN", ">KNOWN", ">REFUSED"), ui.NewTable("ORDER", ">LINE", "SKU", "LOCATION", ">WANTED", ">HELD", ">SHORT")
		for _, c := range r.Types {
			counts.AddRow(cmp.Or(c.Type, "(unreadable)"), c.Taken, c.Known, c.Refused)
		}
		for _, s := range r.Shortages {
			short.AddRow(s.Order, s.Line, s.SKU, s.Location, s.Wanted, s.Held, s.Wanted-s.Held)
		}
		if len(r.Doubts) == 0 || r.DryRun {
			w.PrintTable(counts)
		}
		w.PrintFilledTables(short)
		for _, row := range r.Refused[:min(len(r.Refused), maxShownRefusals)] {
			w.Printf("%s: %s (%s)\n", row.Position, row.Detail, row.Code)
		}
		if more := refused - maxShownRefusals; refused > len(r.Refused) {
			w.Printf("%d more were rejected; -o json lists %d\n", more, len(r.Refused))
		} else if more > 0 {
			w.Printf("%d more were rejected; -o json lists them all\n", more)
		}
		for _, doubt := range r.Doubts {
			w.Println(doubt.String())
		}
		if r.DryRun {
			w.Println("dry run: nothing was imported")
		}
	})
	if err == nil && len(r.Doubts) > 0 {
		return fmt.Errorf("nothing was imported, because the files are ambiguous (%s); "+
			"follow the advice above and run the import again", ui.Plural(len(r.Doubts), "question"))
	}
	if err == nil && refused+len(r.Shortages) > 0 {
		return ui.Findingsf("%s refused, %s beyond the stock", ui.Plural(refused, "event"), ui.Plural(len(r.Shortages), "reservation"))
	}
	return err
}

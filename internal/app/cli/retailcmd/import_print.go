package retailcmd

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/app/importfile"
)

// printImportPreview shows the preview, with days in a zone.
func printImportPreview(page *ui.Page, p *importfile.Preview, zone *time.Location) {
	for _, f := range p.Files {
		printFilePreview(page, f)
	}
	sums := ui.NewTable("READ", ">EVENTS", ">UNITS", ">AMOUNT", "DAYS")
	for _, s := range p.Sums {
		units, amount, days := "", "", ""
		if s.Units != (importfile.Total{}) {
			units = strings.TrimSuffix(s.Units.String(), ".00")
		}
		if s.Amount != (importfile.Total{}) || s.Currency != "" {
			amount = strings.TrimSpace(s.Amount.String() + " " + s.Currency)
		}
		if !s.First.IsZero() {
			days = strings.Join(slices.Compact([]string{s.First.In(zone).Format(time.DateOnly), s.Last.In(zone).Format(time.DateOnly)}), " to ")
		}
		sums.AddRow(s.Type, s.Events, units, amount, days)
	}
	identifiers := ui.NewTable("IDENTIFIER", "IN", ">DISTINCT", "MOST FREQUENT")
	for _, id := range p.Identifiers {
		var values []string
		for _, f := range id.Frequent {
			values = append(values, fmt.Sprintf("%s (%d)", f.Value, f.Events))
		}
		identifiers.AddRow(id.Type, id.Among, id.Distinct, strings.Join(values, ", "))
	}
	page.PrintFilledTables(sums, identifiers)
	page.Println()
}

func printFilePreview(page *ui.Page, f *importfile.FilePreview) {
	facts := []string{ui.Plural(f.Rows, "row")}
	addFact := func(before, value string) {
		if value != "" && !slices.Contains(facts, before+value) {
			facts = append(facts, before+value)
		}
	}
	addFact("", f.Encoding)
	addFact("mapping ", f.Mapping)
	addFact("times in ", f.Zone)
	var used []string
	for _, c := range f.Used {
		addFact("decimal ", map[string]string{".": "point", ",": "comma"}[c.DecimalMark])
		addFact("dates as ", c.DateOrder)
		used = append(used, c.Describe())
	}
	page.Printf("%s (%s)\n", f.File, strings.Join(facts, ", "))
	if used != nil {
		page.Printf("  used      %s\n", strings.Join(used, ", "))
	}
	if f.Unused != nil {
		page.Printf("  unused    %s\n", strings.Join(f.Unused, ", "))
	}
	for _, s := range f.Samples {
		page.Printf("  line %-4d %s\n", s.Line, s.Event)
	}
}

func printImportMapping(w io.Writer, config *importfile.Config, files []importfile.File) error {
	if len(files) > 1 {
		return ui.Usagef("--print-mapping takes one file")
	}
	text, isGenerated, err := importfile.FindMappingText(config, files[0])
	if err != nil {
		return err
	}
	var page ui.Page
	if isGenerated {
		page.PrintYAML(text)
	} else {
		for line := range strings.Lines(string(text)) {
			page.Println(strings.TrimSuffix(line, "\n"))
		}
	}
	return page.FlushTo(w)
}

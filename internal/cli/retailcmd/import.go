package retailcmd

import (
	"cmp"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/httpapi/retailapi/importbody"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/cli/api"
	"anabranch.dev/internal/cli/importfile"
	"anabranch.dev/internal/cli/ui"
	"anabranch.dev/topology/retail"
)

var importKinds = [...]struct{ name, help string }{
	{importfile.Locations, "stores, warehouses and web shops"},
	{importfile.Products, "products"},
	{importfile.Stock, "stock counts"},
	{importfile.Links, "identifiers that belong to one person"},
	{importfile.Consents, "consents and refusals"},
	{importfile.History, "past orders and sales, with their shipments, cancellations and returns"},
	{importfile.OpenOrders, "open orders, with what is reserved and shipped"},
}

func newImport() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "import [FILE...]",
		Short: "Take in history, stock and open orders from the system that you have",
		Long: `Files are CSV or JSON Lines, in any order and of any age. A flag says what a file
holds. In a FILE without a flag each row has its type, as events do.

History feeds customers and forecasts, and moves no stock. Open orders keep their
places, and what exceeds the stock is listed. Nothing is allocated or offered. If an
import is interrupted, run it again: rows that are known change nothing.

The exit code is 3 if rows were refused or reservations exceed the stock. See
docs/reference/import-files.md for the columns.`,
		Example: `  anabranch import --stock stock.csv --as-of 2026-11-20T06:00:00Z --dry-run
  anabranch import --history sales.csv --column InvoiceNo=receipt --set currency=GBP
  anabranch import events.jsonl --open-orders open.csv`,
		Args: cobra.ArbitraryArgs,
	}
	var files [len(importKinds)][]string
	reader, run, flags := new(importfile.Reader), new(importRun), cmd.Flags()
	for i, kind := range importKinds {
		flags.StringArrayVar(&files[i], kind.name, nil, "`FILE` of "+kind.help)
	}
	flags.StringToStringVar(&reader.Columns, "column", nil, "`HEADER=FIELD` reads a CSV column as that field")
	flags.StringToStringVar(&reader.Defaults, "set", nil, "`FIELD=VALUE` fills a field that a CSV file lacks or leaves empty")
	asOf := flags.String("as-of", "", "time of counts, locations and products that have none")
	logTime := flags.String("log-time", "", "time to which a replay clock moves, if not the present")
	zone := flags.String("timezone", "UTC", "of times in CSV files and flags that have no offset")
	flags.StringVar(&reader.DateOrder, "date-order", "", "dmy or mdy: whether 01/02/2024 in a CSV file begins with the day or the month")
	flags.BoolVar(&run.result.DryRun, "dry-run", false, "check the rows and list what would exceed the stock, but change nothing")
	flags.DurationVar(&run.patience, "stall-timeout", time.Minute, "give up after this long without progress")
	run.client = api.AddClientFlags(cmd)
	out := ui.AddOutputFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) (err error) {
		if len(args)+len(slices.Concat(files[:]...)) == 0 {
			return ui.Usagef("name a file, such as --stock stock.csv")
		}
		if !slices.Contains([]string{"", "dmy", "mdy"}, reader.DateOrder) {
			return ui.Usagef("--date-order %q is neither dmy nor mdy", reader.DateOrder)
		}
		if reader.Zone, err = time.LoadLocation(*zone); err != nil {
			return ui.Usagef("--timezone %q is no name such as Europe/Berlin", *zone)
		}
		if err := cmp.Or(parseTimeFlag("as-of", *asOf, reader.Zone, &reader.AsOf), parseTimeFlag("log-time", *logTime, reader.Zone, &run.logTime)); err != nil {
			return err
		}
		if err := readImportFiles(reader, files[:], args); err != nil {
			return err
		}
		run.errs = cmd.ErrOrStderr()
		if err := run.importRows(cmd.Context(), reader); err != nil {
			return err
		}
		return run.result.printResult(out)
	}
	return cmd
}

func parseTimeFlag(name, text string, zone *time.Location, to *time.Time) error {
	if text == "" {
		return nil
	}
	for _, layout := range []string{time.RFC3339, time.DateOnly, time.DateTime, "2006-01-02T15:04:05", "2006-01-02 15:04", "2006-01-02T15:04"} {
		if at, err := time.ParseInLocation(layout, text, zone); err == nil {
			*to = at
			return nil
		}
	}
	return ui.Usagef("--%s %q is no time such as 2026-11-20T06:00:00Z", name, text)
}

// readImportFiles reads all files before anything is sent, since their rows must be sorted.
func readImportFiles(reader *importfile.Reader, byKind [][]string, others []string) error {
	plan, err := retail.Plan()
	if err == nil {
		reader.Shapes, err = wire.Shapes(plan)
	}
	read := func(paths []string, kind string) {
		for i := 0; i < len(paths) && err == nil; i++ {
			err = reader.ReadFile(paths[i], kind)
		}
	}
	for i, paths := range byKind {
		read(paths, importKinds[i].name)
	}
	read(others, "")
	reader.SortRows()
	return err
}

// importResult is what the command prints.
type importResult struct {
	DryRun    bool                 `json:"dry_run"`
	Types     []*importCount       `json:"types"`
	Refused   []importfile.Refusal `json:"refused"`
	Shortages []importShortage     `json:"shortages"`
	Notes     []string             `json:"notes"`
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

func (r *importResult) printResult(out *ui.Output) error {
	slices.SortStableFunc(r.Refused, func(a, b importfile.Refusal) int { return cmp.Or(cmp.Compare(a.File, b.File), a.Line-b.Line) })
	for _, row := range r.Refused {
		r.findCount(row.Type).Refused++
	}
	err := out.PrintValue(r, func(w *ui.Page) {
		counts, short := ui.NewTable("EVENTS", ">TAKEN", ">KNOWN", ">REFUSED"), ui.NewTable("ORDER", ">LINE", "SKU", "LOCATION", ">WANTED", ">HELD", ">SHORT")
		for _, c := range r.Types {
			counts.AddRow(cmp.Or(c.Type, "(unreadable)"), c.Taken, c.Known, c.Refused)
		}
		for _, s := range r.Shortages {
			short.AddRow(s.Order, s.Line, s.SKU, s.Location, s.Wanted, s.Held, s.Wanted-s.Held)
		}
		w.PrintTable(counts)
		w.PrintFilledTables(short)
		for _, row := range r.Refused[:min(len(r.Refused), maxShownRefusals)] {
			w.Printf("%s: %s (%s)\n", row.Position, row.Detail, row.Code)
		}
		if more := len(r.Refused) - maxShownRefusals; more > 0 {
			w.Printf("%d more were refused; -o json lists them all\n", more)
		}
		if r.DryRun {
			w.Println("dry run: nothing was imported")
		}
	})
	if err == nil && len(r.Refused)+len(r.Shortages) > 0 {
		return ui.Findingsf("%s refused, %s beyond the stock", ui.Plural(len(r.Refused), "event"), ui.Plural(len(r.Shortages), "reservation"))
	}
	return err
}

package retailcmd

import (
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/app/importfile"
	"anabranch.dev/internal/lib/textfile"
	"anabranch.dev/topology/retail"
)

var importKinds = [...]struct{ name, help string }{
	{importfile.Locations, "stores, warehouses and web shops"},
	{importfile.Products, "products"},
	{importfile.Stock, "stock counts"},
	{importfile.Links, "identifiers that belong to one person"},
	{importfile.Consents, "consents and opt-outs"},
	{importfile.History, "past orders and sales, with their shipments, cancellations and returns"},
	{importfile.OpenOrders, "open orders, with reserved and shipped quantities"},
}

func newImport() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "import [FILE...]",
		Short: "Import history, stock and open orders from an existing system",
		Long: `Files are CSV or JSON Lines, in any order and of any age. A flag such as --stock specifies
a file's contents. In a FILE without a flag, each row needs an event type. Exports from
Shopify, Square, Amazon, WooCommerce and Odoo are recognised. For others, use --mapping.

The command first reads all files and shows a preview. If the data is ambiguous, such as
the date 01/02/2024, or contradicts an assumption, nothing is imported, and the error
says which flag to set.

History updates customer profiles and forecasts, but not stock. Open orders keep their
assigned locations, and reservations that exceed the stock are listed. An import triggers
no order sourcing or offers. If it is interrupted, run it again: imported rows are skipped.

The exit code is 3 if rows were rejected or reservations exceed the stock. See
docs/reference/import-files.md for the columns.`,
		Example: `  anabranch import --stock stock.csv --as-of 2026-11-20T06:00:00Z --dry-run
  anabranch import --history sales.csv --column InvoiceNo=receipt --set currency=GBP
  anabranch import orders_export.csv
  anabranch import events.jsonl --open-orders open.csv`,
		Args: cobra.ArbitraryArgs,
	}
	in, run, flags := addImportFlags(cmd), new(importRun), cmd.Flags()
	logTime := flags.String("log-time", "", "time to advance the replay clock to; defaults to now")
	printsMapping := flags.Bool("print-mapping", false, "print the mapping for one CSV file, and import nothing")
	flags.BoolVar(&run.result.DryRun, "dry-run", false, "show what the import would do, but change nothing")
	flags.DurationVar(&run.patience, "stall-timeout", time.Minute, "give up after this long without progress")
	run.client = api.AddClientFlags(cmd)
	out := ui.AddOutputFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) (err error) {
		files := in.listFiles(args)
		if len(files) == 0 {
			return ui.Usagef("no file to import; specify a file, such as --stock stock.csv")
		}
		config, err := in.makeConfig()
		if err != nil {
			return err
		}
		if err := parseTimeFlag("log-time", *logTime, config.Zone, &run.logTime); err != nil {
			return err
		}
		if *printsMapping {
			return printImportMapping(cmd.OutOrStdout(), config, files)
		}
		run.errs = cmd.ErrOrStderr()
		return run.importFiles(cmd.Context(), config, files, out)
	}
	return cmd
}

// importFlags holds the flags that say how files are read.
type importFlags struct {
	config     importfile.Config
	paths      [len(importKinds)][]string
	mappings   []string
	answers    map[string]*string
	asOf, zone string
}

func addImportFlags(cmd *cobra.Command) *importFlags {
	in, flags := &importFlags{answers: map[string]*string{}}, cmd.Flags()
	for i, kind := range importKinds {
		flags.StringArrayVar(&in.paths[i], kind.name, nil, "`FILE` of "+kind.help)
	}
	flags.StringArrayVar(&in.mappings, "mapping", nil,
		"mapping `FILE`, name of a built-in mapping, or none to disable export recognition")
	flags.StringToStringVar(&in.config.Columns, "column", nil, "`HEADER=FIELD` reads a CSV column as that field")
	flags.StringToStringVar(&in.config.Defaults, "set", nil,
		"`FIELD=VALUE` sets a default for a missing or empty CSV field")
	flags.StringVar(&in.asOf, "as-of", "", "default time for stock counts, locations and products")
	flags.StringVar(&in.zone, "timezone", "UTC", "time zone for CSV and flag times without a UTC offset")
	flags.StringVar(&in.config.Encoding, "encoding", "", "code page of files that are not Unicode, such as windows-1250 or gbk")
	for _, q := range importfile.Questions {
		in.answers[q.Flag] = flags.String(q.Flag, "", strings.Join(q.Answers, " or ")+": "+q.Help)
	}
	return in
}

func (in *importFlags) listFiles(args []string) (files []importfile.File) {
	for i, paths := range in.paths {
		for _, path := range paths {
			files = append(files, importfile.File{Path: path, Kind: importKinds[i].name})
		}
	}
	for _, path := range args {
		files = append(files, importfile.File{Path: path})
	}
	return files
}

func (in *importFlags) makeConfig() (_ *importfile.Config, err error) {
	config := &in.config
	config.Assume = importfile.Assumptions{}
	for flag, answer := range in.answers {
		if *answer != "" {
			config.Assume[flag] = *answer
		}
	}
	if err := config.Assume.Validate(); err != nil {
		return nil, ui.Usagef("%v", err)
	}
	if err := textfile.CheckEncoding(config.Encoding); err != nil {
		return nil, ui.Usagef("--encoding: %v", err)
	}
	if config.Zone, err = time.LoadLocation(in.zone); err != nil {
		return nil, ui.Usagef("--timezone %q is not a time zone name such as Europe/Berlin", in.zone)
	}
	if err := parseTimeFlag("as-of", in.asOf, config.Zone, &config.AsOf); err != nil {
		return nil, err
	}
	for _, name := range in.mappings {
		if name == "none" {
			config.IgnoresShipped = true
			continue
		}
		m, err := importfile.OpenMapping(name, func(path string) ([]byte, error) { return ui.ReadFile(os.Stdin, path) })
		if err != nil {
			return nil, err
		}
		config.Mappings = append(config.Mappings, m)
	}
	plan, err := retail.Plan()
	if err != nil {
		return nil, err
	}
	config.Shapes, err = wire.Shapes(plan)
	return config, err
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
	return ui.Usagef("--%s %q is not a time such as 2026-11-20T06:00:00Z", name, text)
}

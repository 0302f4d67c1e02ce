package toolcmd

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/app/fit/neighbours"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
)

func newFitNeighbours() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "neighbours [DATASET] PATH",
		Short: "Find products that are bought together, for recommendations",
		Long: `Writes one master data event per SKU, with the products bought with it, its popularity
and its repurchase rate. The events identify no customer.

PATH is a CSV file with one row per receipt line. It needs the columns receipt and sku,
and should have date, customer, quantity and location. Common headings such as "Order
ID" are recognised. PATH may also be a .json, .jsonl or .ndjson file of sale and order
events. DATASET is as for 'anabranch fit value'.`,
		Example: `  anabranch fit neighbours sales.csv --column receipt=Bon --column sku=Artikel
  anabranch fit neighbours uci-online-retail data/uci-online-retail --until 2011-09-30
  anabranch event send -f neighbours.jsonl`,
		Args: cobra.RangeArgs(1, 2),
	}
	var file string
	addFileFlags(cmd, &file, "neighbours.jsonl", "write the events to this file, for 'anabranch event send'")
	until := cmd.Flags().String("until", "", "last day of training data, YYYY-MM-DD; by default the last sale's date")
	columns := cmd.Flags().StringToString("column", nil, "map a column to its CSV heading, as in sku=Artikel")
	out := ui.AddOutputFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		last, err := parseTime("until", *until)
		if err != nil {
			return err
		}
		baskets, notes, err := readBaskets(args, *columns)
		if err != nil {
			return err
		}
		for _, note := range notes {
			ui.Printf(cmd.ErrOrStderr(), "%s\n", note)
		}
		events, s, err := fitNeighbours(baskets, last)
		if err != nil {
			return fmt.Errorf("%s: %w", args[len(args)-1], err)
		}
		if s.File = file; file == "-" {
			_, err := cmd.OutOrStdout().Write(events)
			return err
		}
		if err := os.WriteFile(file, events, 0o666); err != nil {
			return err
		}
		return out.PrintValue(s, func(w *ui.Page) {
			w.Printf("baskets  %d until %s\nSKUs     %d, of which %d have neighbours\n\nwritten to %s; see 'anabranch event send -f %[5]s'\n",
				s.Baskets, s.Until, s.SKUs, s.WithNeighbours, file)
		})
	}
	return cmd
}

type neighboursSummary struct {
	File           string `json:"file"`
	Until          string `json:"until"`
	Baskets        int    `json:"baskets"`
	SKUs           int    `json:"skus"`
	WithNeighbours int    `json:"with_neighbours"`
}

// fitNeighbours returns an event a line. They have the time of the last sale, which suits the replay clock
// too, and ids made of their content, so that sending a file twice changes nothing.
func fitNeighbours(baskets []neighbours.Basket, lastDay time.Time) (events []byte, s neighboursSummary, err error) {
	if len(baskets) == 0 {
		return nil, s, errors.New("has no sales")
	}
	if !lastDay.IsZero() {
		end := lastDay.Truncate(24*time.Hour).AddDate(0, 0, 1)
		baskets = slices.DeleteFunc(baskets, func(b neighbours.Basket) bool { return b.Time.IsZero() || !b.Time.Before(end) })
		if len(baskets) == 0 {
			return nil, s, fmt.Errorf("has no sales dated on or before %s; check --until", lastDay.Format(time.DateOnly))
		}
	}
	at, now := baskets[len(baskets)-1].Time, time.Now()
	switch {
	case at.After(now.AddDate(0, 0, 1)):
		return nil, s, fmt.Errorf("has a sale in the future, on %s; correct the date, or exclude the sale with --until",
			at.Format(time.DateOnly))
	case at.IsZero() || at.After(now): // local times were read as UTC
		at = now
	}
	s.Until, s.Baskets = at.Format(time.DateOnly), len(baskets)
	for _, record := range neighbours.Fit(baskets) {
		fields, err := wire.MarshalJSON(&record)
		if err != nil {
			return nil, s, err
		}
		rest := fmt.Appendf(nil, `"source":"anabranch-fit","type":"neighbours","time":%q,%s`, at.UTC().Format(time.RFC3339), fields[1:])
		events = fmt.Appendf(events, "{\"id\":\"%.12x\",%s\n", sha256.Sum256(rest), rest)
		s.SKUs++
		s.WithNeighbours += min(1, len(record.Items))
	}
	return events, s, nil
}

// readBaskets returns the baskets of [DATASET] PATH by time, anonymous ones too.
func readBaskets(args []string, columns map[string]string) (baskets []neighbours.Basket, notes []string, err error) {
	dataset, path := "events", args[len(args)-1]
	if len(args) == 2 {
		dataset = args[0]
	} else if !strings.Contains(filepath.Ext(strings.TrimSuffix(strings.ToLower(path), ".gz")), "json") {
		return neighbours.ReadTable(path, columns)
	}
	if len(columns) > 0 {
		return nil, nil, errors.New("--column is for a CSV file, not for events or a DATASET")
	}
	script, err := readDataset(dataset, path)
	if err != nil {
		return nil, nil, err
	}
	for i := range script.Events {
		e := &script.Events[i]
		p, err := parsePurchase(e)
		if err != nil {
			return nil, nil, fmt.Errorf("%s:%d: %w", path, e.Line, err)
		}
		b := neighbours.Basket{Time: p.Time}
		if len(p.Customer) > 0 {
			b.Customer = identity.AnchorKey(p.Customer)
		}
		for _, l := range p.Lines {
			sku := strings.TrimSpace(l.SKU)
			if e.Undated || l.Quantity == nil || sku != "" && event.CheckName("sku", sku) != nil {
				return nil, nil, fmt.Errorf("%s:%d: a sale needs a time, and each line a quantity and a valid sku", path, e.Line)
			}
			if sku != "" && *l.Quantity > 0 && (l.UnitPrice == nil || *l.UnitPrice >= 0) { // neither a return nor a discount
				b.AddUnits(sku, event.WholeUnits(int64(*l.Quantity/one), int64(l.Decimals/one)))
			}
		}
		if len(b.Lines) > 0 {
			baskets = append(baskets, b)
		}
	}
	neighbours.SortBaskets(baskets)
	return baskets, nil, nil
}

package toolcmd

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"anabranch.dev/bench/replay"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/app/fit/value"
	"anabranch.dev/internal/lib/textfile"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/identity"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// newFitValue has internal/app/fit/value fit the customer value model to purchases, and writes
// a value policy.
func newFitValue() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "value DATASET PATH",
		Short: "Fit the customer value model to purchases",
		Long: `Estimates how often customers return and how long they stay (BG/NBD), what they spend
(Gamma-Gamma), the weight and half-life of a purchase that best predict who buys next,
the tier thresholds, and each category's price quintiles. The rest is copied from the
built-in policy: review the file before you publish it.

DATASET is uci-online-retail, cdnow, completejourney (see 'anabranch replay') or events:
your own sales, one JSON event per line. With --until, later purchases are held out and
used to evaluate the model.`,
		Example: `  anabranch fit value events sales.jsonl
  anabranch fit value cdnow data/cdnow --until 1997-09-30 -f value.yaml
  anabranch policy publish -f value.yaml`,
		Args: cobra.ExactArgs(2),
	}
	var file, until string
	addPolicyFileFlags(cmd, &file, policy.NameValue)
	cmd.Flags().StringVar(&until, "until", "", "last day of training data, YYYY-MM-DD; by default the last purchase's date")
	out := ui.AddOutputFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		last, err := parseTime("until", until)
		if err != nil {
			return err
		}
		lines, err := readPurchases(args[0], args[1])
		if err != nil {
			return err
		}
		fitted, err := fitValue(lines, last)
		if err != nil {
			return fmt.Errorf("%s: %w", args[1], err)
		}
		comment := fmt.Sprintf("fitted to %d customers of %s until %s", fitted.Customers, args[0], fitted.Until)
		published := &event.PolicyPublished{Name: policy.NameValue, Comment: comment, Value: &fitted.Policy}
		if err := writePolicy(cmd.OutOrStdout(), file, published, published.Value); err != nil || file == "-" {
			return err
		}
		return out.PrintValue(fitted.buildSummary(file), func(w *ui.Page) { fitted.renderSummary(w, file) })
	}
	return cmd
}

// fittedValue is a fitted model and its score on the held-out purchases.
type fittedValue struct {
	*value.Fitted
	Until string
	Later *value.Evaluation
}

func fitValue(lines []value.Line, until time.Time) (*fittedValue, error) {
	newest := int64(0)
	for i := range lines {
		newest = max(newest, int64(lines[i].Time/state.Day))
	}
	end := newest
	if !until.IsZero() {
		end = min(end, int64(state.TimeOf(until)/state.Day))
	}
	fitted, err := value.Fit(lines, end, policy.Default(policy.NameValue).Value)
	if err != nil {
		return nil, err
	}
	f := &fittedValue{Fitted: fitted, Until: (state.Time(end) * state.Day).Wall().Format(time.DateOnly)}
	if end < newest {
		later := value.EvaluatePolicy(&fitted.Policy, lines, end, newest)
		f.Later = &later
	}
	return f, nil
}

func (f *fittedValue) buildSummary(file string) any {
	return struct {
		File      string            `json:"file"`
		Until     string            `json:"until"`
		Customers int               `json:"customers"`
		Repeaters int               `json:"repeaters"`
		Purchases value.Purchases   `json:"purchases"`
		LogLikely float64           `json:"log_likelihood"`
		Spend     value.Spend       `json:"spend"`
		HalfLife  int64             `json:"half_life_days"`
		Bought    string            `json:"worth_of_a_purchase"`
		Within    value.Evaluation  `json:"within"`
		Later     *value.Evaluation `json:"later"`
	}{file, f.Until, f.Customers, f.Repeaters, f.Purchases, f.Likelihood, f.Spend, f.Policy.HalfLifeDays, f.Policy.Worth.Bought.String(),
		f.Backtest, f.Later}
}

func (f *fittedValue) renderSummary(w *ui.Page, file string) {
	p, s := &f.Purchases, &f.Spend
	lines := []string{
		fmt.Sprintf("customers   %d until %s, %d bought again", f.Customers, f.Until, f.Repeaters),
		fmt.Sprintf("purchases   r %.4f  alpha %.4f  a %.4f  b %.4f  log-likelihood %.2f", p.R, p.Alpha, p.A, p.B, f.Likelihood),
		fmt.Sprintf("spend       p %.3f  q %.3f  gamma %.3f: %.2f a day of purchase", s.P, s.Q, s.Gamma, s.Mean()),
		fmt.Sprintf("behaviour   a purchase is worth %s, half of it after %d days", f.Policy.Worth.Bought, f.Policy.HalfLifeDays),
		"foresight   " + formatScore(f.Backtest) + ", within the training period",
	}
	if f.Later != nil {
		lines = append(lines, "            "+formatScore(*f.Later)+", in the held-out period")
	}
	for _, t := range f.Policy.Tiers {
		lines = append(lines, fmt.Sprintf("tier        %s from %s", t.Tier, t.From))
	}
	lines = append(lines, "", "written to "+file+"; see 'anabranch policy publish -f "+file+"'")
	for _, line := range lines {
		w.Println(line)
	}
}

func formatScore(j value.Evaluation) string {
	return fmt.Sprintf("the tenth with the highest value made %.1f %% of the purchases, rank correlation %.3f", 100*j.TopTenth, j.Spearman)
}

// readPurchases reads the input of 'fit value': a data set's sales and orders, sorted by
// customer and time. It leaves out anonymous purchases and returns.
func readPurchases(dataset, path string) ([]value.Line, error) {
	script, err := readDataset(dataset, path)
	if err != nil {
		return nil, err
	}
	categories := map[string]string{}
	var purchases []purchase
	for i := range script.Events {
		p, err := parsePurchase(&script.Events[i])
		if err != nil {
			return nil, fmt.Errorf("%s:%d: %w", path, script.Events[i].Line, err)
		}
		switch p.Type {
		case "product": // may come after its first sale
			categories[strings.TrimSpace(p.SKU)] = p.Category
		case "sale.completed", "order.placed":
			if len(p.Customer) > 0 {
				purchases = append(purchases, p)
			}
		}
	}
	var lines []value.Line
	for i := range purchases {
		lines = append(lines, purchases[i].toValueLines(categories)...)
	}
	value.SortLines(lines)
	return lines, nil
}

// purchase holds the fields read from a sale, an order or a product. Unlike a cluster, it
// needs no ids, receipt numbers or currencies.
type purchase struct {
	Type     string
	Time     time.Time `json:"-"`
	Channel  string
	SKU      string
	Category string
	Customer []event.Identifier
	Lines    []struct {
		SKU       string
		Quantity  *number
		Decimals  number
		UnitPrice *number `json:"unit_price"`
	}
}

// parsePurchase reads a plain event or a CloudEvent. Of other types it reads nothing.
func parsePurchase(e *replay.Event) (p purchase, err error) {
	var envelope struct {
		Type, SpecVersion string
		Data              json.RawMessage
	}
	if err := json.Unmarshal(e.Value, &envelope); err != nil {
		return p, err
	}
	kind, body := strings.TrimSpace(envelope.Type), e.Value
	if kind != "product" && kind != "sale.completed" && kind != "order.placed" {
		return p, nil
	}
	if envelope.SpecVersion != "" && envelope.Data != nil {
		body = envelope.Data
	}
	if err := json.Unmarshal(body, &p); err != nil {
		return p, err
	}
	if p.Type, p.Time = kind, e.Time; kind == "product" || len(p.Customer) == 0 {
		return p, nil // its time and lines are not used
	}
	if e.Undated {
		return p, errors.New("time is missing or not RFC 3339")
	}
	for i := range p.Customer {
		p.Customer[i].Value = strings.TrimSpace(p.Customer[i].Value)
	}
	for i, l := range p.Lines {
		if l.Quantity == nil || *l.Quantity%one != 0 || l.UnitPrice == nil {
			return p, fmt.Errorf("lines[%d] needs a whole quantity and a unit_price", i)
		}
		worth := event.WideAmount(state.Decimal(*l.UnitPrice), int64(*l.Quantity/one), int64(l.Decimals/one))
		if worth.Exceeds(event.MaxAmount.Widen()) {
			return p, fmt.Errorf("lines[%d] has the amount %s, which exceeds the limit of %s", i, worth, event.MaxAmount)
		}
	}
	return p, nil
}

// number is a JSON number, quoted or not, in millionths.
type number state.Decimal

const one = number(state.One)

// UnmarshalJSON implements json.Unmarshaler.
func (n *number) UnmarshalJSON(b []byte) error {
	millionths, ok := textfile.ParseMillionths(strings.Trim(string(b), `" `))
	if !ok && string(b) != "null" {
		return fmt.Errorf("%s is not a number such as 1234.50", b)
	}
	*n = number(millionths)
	return nil
}

func readDataset(dataset, path string) (*replay.Script, error) {
	if read := datasets[dataset]; read != nil && dataset != "rees46" { // rees46 is mostly clicks
		return read(path, replay.Options{Stock: 1})
	}
	if dataset != "events" {
		return nil, ui.Usagef("unsupported data set %q; use uci-online-retail, cdnow, completejourney or events", dataset)
	}
	return replay.Events(path, func(string) string { return "" }, "", replay.Options{})
}

// toValueLines attributes the lines to the buyer's strongest identifier, wherever it is in
// the list.
func (p *purchase) toValueLines(categories map[string]string) (lines []value.Line) {
	who := identity.AnchorKey(p.Customer)
	for _, l := range p.Lines {
		quantity, decimals := int64(*l.Quantity/one), int64(l.Decimals/one)
		if quantity >= 0 && *l.UnitPrice >= 0 {
			lines = append(lines, value.Line{Customer: who, Time: state.TimeOf(p.Time),
				Channel: p.Channel, Category: categories[strings.TrimSpace(l.SKU)], Units: event.WholeUnits(quantity, decimals),
				Paid: event.Amount(state.Decimal(*l.UnitPrice), quantity, decimals)})
		}
	}
	return lines
}

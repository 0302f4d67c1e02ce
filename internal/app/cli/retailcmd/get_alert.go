package retailcmd

import (
	"strings"

	"github.com/spf13/cobra"

	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/event"
)

func newGetAlert() *cobra.Command {
	return api.NewLookupCommand(&cobra.Command{
		Use:     "alert ID",
		Short:   "Show an alert's message, reasons and outcome",
		Example: "  anabranch get alert d-00a1f4c2… -o yaml",
	}, "/v1/alerts/{id}", viewOf(renderAlert))
}

func renderAlert(a *action.Alert, w *ui.Page) {
	w.Printf("alert %s  %s\n", a.ID, joinNonEmpty(joinNonEmpty(a.State, ": ", a.Outcome), " by ", a.Staff))
	if a.Stock != nil {
		renderStockAlert(a, w)
		return
	}
	if e := a.Execution; e != nil {
		w.Printf("execution at %s, sent %s\nthe score %s is below the threshold of %s; the weakest term is %s\n",
			e.Location, formatLocalTime(a.Time), roundDecimal(e.Score), e.Bar, e.Weakest)
		return
	}
	if a.MasterData != nil {
		renderMasterDataAlert(a, w)
		return
	}
	o := &a.Offer
	w.Printf("%s for customer %s: %s\nnotified %s at %s, valid until %s\nbecause of %s (%s), "+
		"rule %s of policy %s version %d\n",
		o.Action, o.Customer, o.Message, formatAddressee(o.To), formatLocalTime(a.Time), formatLocalTime(o.Valid),
		joinNonEmpty(a.Trigger.Kind, " at ", a.Trigger.Location), strings.Join(o.Causes, ", "), o.Rule, o.Policy.Name, o.Policy.Version)
	if o.Probability > 0 { // older offers have none
		w.Printf("this rule was chosen with probability %s\n", o.Probability)
	}
	w.Println()
	t := ui.NewTable("CANDIDATE", "RULE", "ABOUT", ">PRIORITY", ">= PROPENSITY", ">× CONTEXT", ">× VALUE", ">× LEVER", ">TAKEN", ">NOT", "FATE")
	for i := range a.Candidates {
		c := &a.Candidates[i]
		s := &c.Score
		t.AddRow(c.Action, c.Rule, c.SKU, roundDecimal(s.Priority), roundDecimal(s.Propensity), roundDecimal(s.Context), roundDecimal(s.Value), roundDecimal(s.Lever),
			roundDecimal(c.For), roundDecimal(c.Against), describeFate(c.Fate))
	}
	w.PrintTable(t)
	t = ui.NewTable("TOLD THEN", "AT", "ALERT")
	for _, l := range a.Levels {
		t.AddRow(formatAddressee(l.To), formatLocalTime(l.Time), l.ID)
	}
	w.PrintFilledTables(t)
}

func renderMasterDataAlert(a *action.Alert, w *ui.Page) {
	m := a.MasterData
	w.Printf("%s, sent %s\n%s\n", m.Kind, formatLocalTime(a.Time), m.Detail)
	if a.WithdrawalReason != "" {
		w.Printf("withdrawn: %s\n", describeWithdrawal(a.WithdrawalReason))
	} else {
		w.Printf("remedy: %s\n", m.Remedy)
	}
}

func renderStockAlert(a *action.Alert, w *ui.Page) {
	s := a.Stock
	w.Printf("%s at %s, sent %s\n", s.Kind, joinNonEmpty(s.Location, "/", s.Pool), formatLocalTime(a.Time))
	if e := orEmpty(s.Gate).Evidence; e != nil {
		w.Printf("%s at %s\n%s\n", describeDeparture(s), formatLocalTime(e.Time), explainExit(s.Gate))
	} else if s.Kind == event.AlertTillsOffline && a.State == action.StateWithdrawn {
		w.Printf("theft alerts were put on hold after %s without a sale\n", ui.Plural(s.Found, "departure"))
	} else {
		_, text := describeStockAlert(s)
		w.Printf("%s\n", text)
	}
	if a.WithdrawalReason != "" {
		w.Printf("withdrawn: %s\n", describeWithdrawal(a.WithdrawalReason))
	}
	tags := ui.NewTable("TAG", "SKU")
	for _, t := range orEmpty(s.Gate).Tags {
		tags.AddRow(t.EPC, nameItem(t.SKU, t.GTIN))
	}
	places := ui.NewTable("ELSEWHERE", "POOL", ">ATP")
	for _, p := range s.Places {
		places.AddRow(p.Location, p.Pool, p.ATP)
	}
	w.PrintFilledTables(tags, places)
}

// explainExit words the evidence of a report that has some.
func explainExit(report *event.GateReport) string {
	text := "evidence"
	if len(report.Tags) > 1 {
		text += " for the strongest tag"
	}
	text += ": " + report.Evidence.Because
	if n := report.Evidence.EarlierSightings; n > 0 {
		text += " The exit had read the tag on " + ui.Plural(n, "earlier occasion") + "."
	}
	return text
}

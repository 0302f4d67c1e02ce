package retailcmd

import (
	"slices"
	"strings"

	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/operators/credit"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// renderAccount leaves out the roles that the account has no credit in, so that the table fits a terminal.
func renderAccount(a *credit.AccountAnswer, w *ui.Page) {
	head := ui.NewTable("ACCOUNT", ">POINTS", "DEPARTMENT")
	head.AddRow(a.Account, a.Points, a.Department)
	w.PrintTable(head)
	w.Printf("\n")
	if len(a.Credit) == 0 {
		w.Printf("nothing attributed in this period\n")
		return
	}
	columns := []string{"FROM", "TO", "CURRENCY", ">AMOUNT", ">ONLINE", ">OFFLINE"}
	var roles []int
	for i, role := range event.CreditRoles {
		if slices.ContainsFunc(a.Credit, func(l credit.CreditLine) bool { return *l.Roles.ByRole()[i] != state.WideDecimal{} }) {
			columns, roles = append(columns, ">"+strings.ToUpper(role)), append(roles, i)
		}
	}
	t := ui.NewTable(columns...)
	for _, l := range a.Credit {
		row := []any{l.From, l.To, l.Currency, l.Amount, l.Online, l.Offline}
		for _, i := range roles {
			row = append(row, *l.Roles.ByRole()[i])
		}
		t.AddRow(row...)
	}
	w.PrintTable(t)
}

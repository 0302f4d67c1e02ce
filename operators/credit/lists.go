package credit

import (
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Lists implements [operators.Lister].
func (o *Ledger) Lists() []operators.List {
	return []operators.List{{
		Name: "credits", Help: "Sales and their attribution", Read: o.addSaleItem,
		NewItem: func() state.Visitable { return new(CreditItem) },
		Filters: []operators.Filter{{Name: operators.FilterLocation, Help: "location of the sale"},
			{Name: "account", Help: "account with an attributed share, such as staff:g-12"}},
	}}
}

// CreditItem is a credited sale in a list.
type CreditItem struct {
	Sale     string        `v:"sale"`
	Time     state.Time    `v:"time"` // the time of the sale
	Location string        `v:"location"`
	Amount   state.Decimal `v:"amount"` // without what has come back
	Currency string        `v:"currency"`
	Accounts []string      `v:"accounts"` // that have a share
}

func (o *Ledger) addSaleItem(r operators.Reader, to operators.Listing) {
	s := o.sales.Stored(r, "")
	if s == nil || s.Waiting {
		return
	}
	item := &CreditItem{Sale: r.Key(), Time: s.Time, Location: s.Location, Amount: s.worth(), Currency: s.Currency}
	to.Add(item.Sale, s.Time)
	to.Tag(operators.FilterLocation, s.Location)
	for _, share := range s.listShares() {
		if !slices.Contains(item.Accounts, share.Account) {
			item.Accounts = append(item.Accounts, share.Account)
			to.Tag("account", share.Account)
		}
	}
	to.Show(item)
}

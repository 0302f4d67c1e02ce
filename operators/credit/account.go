package credit

import (
	"cmp"
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Accounts sums credit and points by day and currency. Its key is the name of an account.
// It also writes the records that come from homes, which write to no topic themselves.
type Accounts struct {
	Posted  operators.In[Posting]             `name:"credit.posted" call:"addPosting" since:"feature.Credits"`
	Awarded operators.In[event.PointsBooked]  `name:"points.awarded" call:"bookPoints" since:"feature.Credits"`
	Opened  operators.In[event.ReferrerNamed] `name:"referrer.opened" call:"announceReferrer" since:"feature.Credits"`
	Guided  operators.In[GuidedSale]          `name:"sale.guided" call:"addGuidedSale" since:"feature.ServiceReports"`

	Post   operators.Out[Posting]             `name:"credit.posted"` // to the department and the total
	Points operators.Out[event.PointsBooked]  `name:"points.booked" topic:"credits"`
	Named  operators.Out[event.ReferrerNamed] `name:"referrer.named" topic:"credits"`

	Reference Reference `opts:"part"`

	days   operators.Table[DaySum]    `name:"days" lifetime:"kept"`                          // row: day, currency
	guided operators.Table[GuidedSum] `name:"guided_sales" lifetime:"kept" opts:"piecemeal"` // row: day, currency, location

	staffQuery   operators.Query[AccountQuestion, AccountAnswer] `name:"staff" call:"queryAccount" route:"/v1/staff/{id}" prefix:"staffPrefix" help:"An employee's attributed sales by role, and incentive points"`
	accountQuery operators.Query[AccountQuestion, AccountAnswer] `name:"account" call:"queryAccount" route:"/v1/accounts/{account}" help:"Revenue attributed to an account, such as sales, department:NAME or location:NAME"`

	workplaceQuery operators.Query[operators.NoQuestion, Workplace] `name:"workplace" call:"queryWorkplace"` // key: the employee
}

// Balance is credit in one currency, on its way to an account.
type Balance struct {
	Amount  state.Decimal     `v:"amount"`
	Online  state.Decimal     `v:"online"` // of Amount: from sales that count for that target
	Offline state.Decimal     `v:"offline"`
	Roles   event.CreditSplit `v:"roles"`
}

func (b *Balance) add(other *Balance) {
	b.Amount, b.Online, b.Offline = b.Amount+other.Amount, b.Online+other.Online, b.Offline+other.Offline
	others := other.Roles.ByRole()
	for i, role := range b.Roles.ByRole() {
		*role += *others[i]
	}
}

// Posting ("credit.posted", → account) adds to one day. Points have no currency.
type Posting struct {
	Day      string  `v:"day"`
	Currency string  `v:"currency"`
	Balance  Balance `v:"balance"`
	Points   int64   `v:"points"`
}

// AddsUpWith implements [operators.Summable].
func (p *Posting) AddsUpWith(other state.Visitable) bool {
	o := other.(*Posting)
	return p.Day == o.Day && p.Currency == o.Currency
}

// HasRoomFor implements [operators.BoundedSum].
func (p *Posting) HasRoomFor(other state.Visitable) bool {
	a, b := &p.Balance, &other.(*Posting).Balance
	others := b.Roles.ByRole()
	for i, role := range a.Roles.ByRole() {
		if !role.CanAdd(*others[i]) {
			return false
		}
	}
	return a.Amount.CanAdd(b.Amount) && a.Online.CanAdd(b.Online) && a.Offline.CanAdd(b.Offline)
}

// Add implements [operators.Summable].
func (p *Posting) Add(other state.Visitable) {
	o := other.(*Posting)
	p.Day, p.Currency, p.Points = o.Day, o.Currency, p.Points+o.Points
	p.Balance.add(&o.Balance)
}

func (o *Accounts) addPosting(c operators.Context, e *Posting) error {
	row := e.Day + e.Currency
	sum, _ := o.days.Get(c, row)
	sum.addPosting(c.Level(), e)
	o.days.Set(c, row, sum)
	return nil
}

func (o *Accounts) bookPoints(c operators.Context, e *event.PointsBooked) error {
	o.Points.Emit(c, c.Key(), e)
	for _, account := range [...]string{departmentPrefix + e.Department, AccountSales} {
		o.Post.Emit(c, account, &Posting{Day: e.Day, Points: e.Points})
	}
	return o.addPosting(c, &Posting{Day: e.Day, Points: e.Points})
}

func (o *Accounts) announceReferrer(c operators.Context, e *event.ReferrerNamed) error {
	o.Named.Emit(c, c.Key(), e)
	return nil
}

// AccountQuestion asks for the sums of an account over some days.
type AccountQuestion struct {
	From  string `v:"from" pattern:"^[0-9]{4}-(0[1-9]|1[0-2])-(0[1-9]|[12][0-9]|3[01])$" patternDescription:"a day such as 2026-11-01" doc:"the first day, such as 2026-11-01; default: the oldest that is kept"`
	To    string `v:"to" pattern:"^[0-9]{4}-(0[1-9]|1[0-2])-(0[1-9]|[12][0-9]|3[01])$" patternDescription:"a day such as 2026-11-01" doc:"the last day; default: the newest"`
	Daily bool   `v:"daily" doc:"list each day separately"`
}

// AccountAnswer has an account's sums.
type AccountAnswer struct {
	Account    string       `v:"account"`
	Department string       `v:"department"` // an employee's present one
	Points     int64        `v:"points"`     // the account's points
	Credit     []CreditLine `v:"credit"`     // the account's credit for sales
}

// CreditLine is the credit in one currency, from the first to the last day with a booking.
type CreditLine struct {
	From     string            `v:"from"` // the first day with a booking
	To       string            `v:"to"`   // the last day with a booking
	Currency string            `v:"currency"`
	Amount   state.WideDecimal `v:"amount"`  // the total credit
	Online   state.WideDecimal `v:"online"`  // the credit that counts towards the online target
	Offline  state.WideDecimal `v:"offline"` // the credit that counts towards the offline target; a sale can count towards both
	Roles    RoleSums          `v:"roles"`   // the credit by role
}

// maxLine is the amount at which a line is continued in another below feature.WideSums, where the node
// that has asked may read nothing larger than a Decimal.
const maxLine = 1_000_000_000_000 * state.One

func (o *Accounts) queryAccount(r operators.Reader, q *AccountQuestion) (*AccountAnswer, error) {
	a := &AccountAnswer{Account: r.Key()}
	staff, isStaff := strings.CutPrefix(r.Key(), staffPrefix)
	if o.days.Count(r) == 0 && (!isStaff || o.Reference.Staff.Get(r, staff) == nil) {
		return nil, nil
	}
	if isStaff {
		a.Department = o.Reference.findDepartment(r, staff)
	}
	var days []*DaySum
	o.days.Each(r, "", func(_ string, p *DaySum) {
		if q.From <= p.Day && p.Day <= cmp.Or(q.To, p.Day) {
			if a.Points += p.Points; p.Currency != "" {
				days = append(days, p)
			}
		}
	})
	slices.SortStableFunc(days, func(x, y *DaySum) int { return cmp.Compare(x.Currency, y.Currency) })
	isWide := operators.LevelOf(r) >= feature.WideSums
	hasRoom := func(sum, next *DaySum) bool {
		_, fits := sum.Balance.Amount.Add(next.Balance.Amount).Narrow()
		return isWide || fits && maxLine.Widen().Exceeds(sum.Balance.Amount)
	}
	for len(days) > 0 {
		from, sum := days[0].Day, *days[0]
		for days = days[1:]; len(days) > 0 && !q.Daily && days[0].Currency == sum.Currency && hasRoom(&sum, days[0]); days = days[1:] {
			sum.Day = days[0].Day
			sum.Balance.add(&days[0].Balance)
		}
		b := &sum.Balance
		a.Credit = append(a.Credit, CreditLine{from, sum.Day, sum.Currency, b.Amount, b.Online, b.Offline, b.Roles})
	}
	return a, nil
}

// Workplace is the location for which an employee's credit counts.
type Workplace struct {
	Location string `v:"location"`
}

func (o *Accounts) queryWorkplace(r operators.Reader, _ *operators.NoQuestion) (*Workplace, error) {
	employee := o.Reference.Staff.Get(r, r.Key())
	if employee == nil || employee.Location == "" {
		return nil, nil
	}
	return &Workplace{Location: employee.Location}, nil
}

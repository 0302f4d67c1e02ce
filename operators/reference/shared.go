package reference

import (
	"fmt"
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// This file finds a code that several records hold: a GTIN of two products, or a GLN of two locations.
//
// A record can't decide that alone: two records in different groups may each miss the other's broadcast, or both see
// it and both alert. So a record sends a [Claim] to the code's own key, such as "gtin/09521234000013".
//
// That key could keep all its holders, but then each product would cost another row, and products from before
// feature.SharedGTINs would be missing. It reads the broadcast index instead. Broadcasts and messages take different
// lanes, so it keeps the claims that have overtaken their broadcast, and lets them override the index.

// Kinds of code, which are the first part of their keys.
const (
	kindGTIN = "gtin"
	kindGLN  = "gln"
)

// Claim ("code.claimed", product or location → code) says that a record holds a code, or no longer does.
type Claim struct {
	Name  string `v:"name"` // SKU or location
	Holds bool   `v:"holds"`
}

// EarlyClaims are the latest claims of those holders about which the index has disagreed, oldest first.
type EarlyClaims struct {
	Claims []Claim `v:"claims"`
}

const (
	// No limit: a claim only stands in until the index has it, and an alert names half as many.
	maxEarlyClaims = 2 * maxAlertNames
	// claimGrace lets a code move from one record to another within a batch, in either order, without an alert.
	claimGrace = state.Second / 2
)

// claimCodes follows a new version of a record. rows are its index rows, and changed are those that it has gained or
// lost. Each row begins with a code.
func (o *Operator) claimCodes(c operators.Context, kind, name string, rows, changed []string) {
	if c.Level() < feature.SharedGTINs {
		return
	}
	held, moved := listCodes(rows), listCodes(changed)
	for _, code := range listCodes(slices.Concat(rows, changed)) {
		// A resent record claims only a shared code, which may be unreported because it is older than the upgrade.
		if !slices.Contains(moved, code) && len(o.listHolders(c, kind, code, nil)) < 2 {
			continue
		}
		// A code that can't be a key must not cost the record.
		if key := kind + "/" + code; event.CheckKey("code", key, state.MaxCompositeKeyBytes) == nil {
			o.Claim.Emit(c, key, &Claim{Name: name, Holds: slices.Contains(held, code)})
		}
	}
}

func listCodes(rows []string) (codes []string) {
	for _, row := range rows {
		codes = append(codes, operators.SplitRowKey(row)[0])
	}
	slices.Sort(codes)
	return slices.Compact(codes)
}

func (o *Operator) noteClaim(c operators.Context, e *Claim) error {
	kind, code, _ := strings.Cut(c.Key(), "/")
	early, _ := o.earlyClaims.Get(c, "")
	isSameHolder := func(old Claim) bool { return old.Name == e.Name }
	isIndexed := slices.Contains(o.listHolders(c, kind, code, nil), e.Name)
	if isIndexed != e.Holds || slices.ContainsFunc(early.Claims, isSameHolder) {
		others := slices.DeleteFunc(slices.Clone(early.Claims), isSameHolder)
		early.Claims = append(others[max(0, len(others)+1-maxEarlyClaims):], *e)
		o.earlyClaims.Set(c, "", early)
	}
	if len(o.listHolders(c, kind, code, early.Claims)) > 1 || o.reported.Count(c) > 0 {
		o.codeCheck.Set(c, "", c.LogTime()+claimGrace)
	}
	return nil
}

// listHolders returns the first holders of a code, sorted: enough for an alert, and one more.
func (o *Operator) listHolders(r operators.Reader, kind, code string, early []Claim) (names []string) {
	index := o.Items.Table
	if kind == kindGLN {
		index = o.Sites.Table
	}
	r.ScanBroadcast(index, operators.RowKey(code), "", func(row string, _ state.Visitable) bool {
		name := operators.SplitRowKey(row)[1]
		if !slices.Contains(names, name) && !slices.Contains(early, Claim{Name: name, Holds: false}) {
			names = append(names, name)
		}
		return len(names) <= maxAlertNames
	})
	for _, claim := range early {
		if claim.Holds && !slices.Contains(names, claim.Name) {
			names = append(names, claim.Name)
		}
	}
	slices.Sort(names)
	return names[:min(len(names), maxAlertNames+1)]
}

// checkCode alerts if a code is shared. The first holder is the one that [FindItem] or [FindSite] returns.
func (o *Operator) checkCode(c operators.Context, _ string) error {
	kind, code, _ := strings.Cut(c.Key(), "/")
	early, _ := o.earlyClaims.Get(c, "")
	a := event.MasterDataAlert{Kind: event.AlertSharedGTIN, Subject: code}
	if kind == kindGLN {
		a.Kind = event.AlertSharedGLN
	}
	if names := o.listHolders(c, kind, code, early.Claims); len(names) > 1 {
		a.Names, a.Used = names, names[0]
		a.Detail, a.Remedy = explainSharedCode(&a)
	}
	o.reportFault(c, a)
	if o.reported.Count(c) > 0 {
		o.codeCheck.Set(c, "", c.LogTime()+codeRecheck)
	}
	return nil
}

// explainSharedCode returns stored texts, so other words need a feature level once this one is released.
func explainSharedCode(a *event.MasterDataAlert) (detail, remedy string) {
	if a.Kind == event.AlertSharedGLN {
		const format = "the locations %s have the same GLN %s; all EPCIS events at that GLN count for %s"
		return fmt.Sprintf(format, joinNames(a.Names), a.Subject, a.Used),
			"keep the GLN on one location, and resend the other locations with their own GLN or without one"
	}
	const format = "the products %s have the same GTIN %s; all RFID tags with that GTIN count for %s, " +
		"so counts can be wrong and a sale of another of these products can raise a theft alert"
	return fmt.Sprintf(format, joinNames(a.Names), a.Subject, a.Used),
		"keep the GTIN on the product that you sell, and resend the other products with their own GTIN or without one"
}

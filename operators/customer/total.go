package customer

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/state"
)

// runningTotals keeps the fold of each customer's partials in a large home; see [profile.PartialProfile.Accumulate].
type runningTotals struct {
	*call

	totals  operators.Table[profile.PartialProfile]
	evicted operators.Table[profile.Evicted]

	overflow overflow // of the total that is being added to
}

// readTotal returns the fold of a customer's partials. SKUs have their own row: with full
// lists and long names one row would be too large.
func (rt *runningTotals) readTotal(label string) *profile.PartialProfile {
	total, _ := rt.totals.Get(rt.r, operators.RowKey(label))
	if goods := rt.totals.Stored(rt.r, operators.RowKey(label, "skus")); goods != nil {
		total.SKUs, total.Earlier = goods.SKUs, goods.Earlier
	}
	return &total
}

func (rt *runningTotals) addToTotal(label string, part *profile.PartialProfile) {
	total := rt.readTotal(label)
	rt.overflow = overflow{rt.c, rt.evicted, label}
	total.Accumulate(part, &rt.overflow, rt.policies.value)
	if len(part.SKUs) > 0 {
		rt.totals.Put(rt.c, operators.RowKey(label, "skus"), &profile.PartialProfile{SKUs: total.SKUs, Earlier: total.Earlier})
	}
	total.SKUs, total.Earlier = nil, nil
	rt.totals.Put(rt.c, operators.RowKey(label), total)
}

func (rt *runningTotals) countEvicted() int { return rt.evicted.Count(rt.c) }

// maxEvicted bounds the evicted entries of a home.
//
// Limit (customers): Profile entries (SKUs, brands, categories, service cases) kept in overflow storage because they no
// longer fit in the profile. Only linked customers with over 32 identifiers use overflow storage.
// Beyond (forgets set_aside_entries): A further entry is dropped. If it recurs, its counts restart from zero.
const maxEvicted = 100_000

// overflow stores the entries evicted from one customer's total, by name.
type overflow struct {
	c     operators.Context
	table operators.Table[profile.Evicted]
	label string
}

// PutEntry implements [profile.Overflow].
func (o *overflow) PutEntry(name string, e profile.Evicted) {
	if row := operators.RowKey(o.label, name); len(row) <= state.KeyLimitsAt(o.c.Level()).Row && o.table.Count(o.c) < maxEvicted {
		o.table.Set(o.c, row, e)
	} else {
		operators.CountForgotten(o.c, "set_aside_entries", 1)
	}
}

// TakeEntry implements [profile.Overflow].
func (o *overflow) TakeEntry(name string) profile.Evicted {
	row := operators.RowKey(o.label, name)
	e, known := o.table.Get(o.c, row)
	if known {
		o.table.Delete(o.c, row)
	}
	return e
}

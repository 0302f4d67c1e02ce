package main

import (
	"fmt"
	"slices"
	"time"
)

// observations are what the product made of a store's messages. Times are those at which it acted.
type observations struct {
	tagAlerts      []tagAlert // in order of time
	stockAlerts    []stockAlert
	stock          []promisedStock            // by day
	arrivals, ends map[string][]time.Duration // of visits, by device
	rejections     map[rejection]int
}

// tagAlert is one tag of a theft alert.
type tagAlert struct {
	at, withdrawn time.Duration // withdrawn is 0 while the alert stands
	alert, epc    string
}

// stockAlert is any other alert.
type stockAlert struct {
	at        time.Duration
	kind, sku string
}

// promisedStock has the units of each SKU that are available to promise, before and after a count.
type promisedStock struct{ before, after []int }

// rejection is a kind of dead letter. typ is empty if a timer caused it.
type rejection struct{ typ, code string }

func newObservations() *observations {
	return &observations{
		arrivals: map[string][]time.Duration{}, ends: map[string][]time.Duration{}, rejections: map[rejection]int{},
	}
}

func (o *observations) raiseTags(at time.Duration, alert string, epcs []string) {
	for _, epc := range epcs {
		o.tagAlerts = append(o.tagAlerts, tagAlert{at: at, alert: alert, epc: epc})
	}
}

func (o *observations) withdrawTags(at time.Duration, alert string, epcs []string) {
	for i := range o.tagAlerts {
		if a := &o.tagAlerts[i]; a.withdrawn == 0 && a.alert == alert && slices.Contains(epcs, a.epc) {
			a.withdrawn = at
		}
	}
}

// latencies are delays in any order.
type latencies []time.Duration

// percentile returns 0 if there are no delays.
func (l latencies) percentile(percent int) time.Duration {
	if len(l) == 0 {
		return 0
	}
	return slices.Sorted(slices.Values(l))[(len(l)-1)*percent/100]
}

func (l latencies) String() string {
	if len(l) == 0 {
		return "-"
	}
	const precision = 100 * time.Millisecond
	return fmt.Sprint(l.percentile(50).Round(precision), " / ", l.percentile(95).Round(precision))
}

// storeMistake is a wrong result. Its explanation is built only if it is printed.
type storeMistake struct {
	kind    string
	explain func() []string
}

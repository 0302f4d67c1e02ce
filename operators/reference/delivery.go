package reference

import (
	"cmp"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// ServiceKey is the key of a delivery service.
func ServiceKey(e *event.DeliveryService) string { return "delivery_service/" + e.Service }

func (o *Operator) updateService(c operators.Context, e *event.DeliveryService) error {
	e = new(*e)
	e.Timezone = TranslateZone(e.Timezone)
	_, err := publishLatest(o, c, o.Services, e.Service, e, e.Deleted, func(e *event.DeliveryService) error {
		return checkService(e, operators.Scratch[TimeZones](c))
	})
	return err
}

// Limit (reference, days): A delivery service's transit time.
// Beyond (refusal): The record is rejected with `reference_invalid`.
const maxTransitDays = 365

func checkService(e *event.DeliveryService, zones *TimeZones) error {
	switch {
	case !isClockTime(e.Cutoff) || !isClockTime(e.DeliversBy):
		return rejectInvalid("delivery service %s: cutoff %q, delivers_by %q, want HH:MM", e.Service, e.Cutoff, e.DeliversBy)
	case e.Days < 0 || e.Days > maxTransitDays:
		return rejectInvalid("delivery service %s: %d days, at most %d", e.Service, e.Days, maxTransitDays)
	case e.Days == 0 && cmp.Or(e.DeliversBy, "24:00") < cmp.Or(e.Cutoff, "24:00"):
		return rejectInvalid("delivery service %s: it delivers on the same day by %s, which is before its cutoff", e.Service, e.DeliversBy)
	case badCost(e.Price) || e.Currency != "" && event.CheckCurrency(e.Currency) != nil:
		return rejectInvalid("delivery service %s: price %s is out of range, or currency %q is not an ISO 4217 code",
			e.Service, e.Price, e.Currency)
	case !zones.HasZone(e.Timezone):
		return rejectInvalid("delivery service %s: timezone %q is not known, want a name such as Europe/Berlin", e.Service, operators.Public(e.Timezone))
	}
	return checkClosed("delivery service", e.Service, e.Closed)
}

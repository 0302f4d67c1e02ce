package monitor

import (
	"fmt"
	"math"
	"time"

	"anabranch.dev/connectors"
)

// Codes of alarms. They are a contract.
const (
	// Alarm (not critical): At least 20 orders could not be allocated in the last five minutes, and the failure rate is
	// high. High means at least 50%, or at least 10% and twice the rate in the rest of the last hour. See
	// docs/operate/runbooks.md#anabranchordersfailing.
	codeOrdersFailing = "orders_failing"
)

const (
	failureWindow = 5 * time.Minute
	// minOrders keeps a few orders at night from being taken for a trend.
	minOrders = 20
)

// orderCount counts decisions. A topology without orders has none.
type orderCount struct {
	failed, all float64
	span        time.Duration
}

func (c *orderCount) addStep(step *connectors.Activity) {
	failed, decided := step.Records["allocation.failed"], step.Records["allocation.decided"]
	c.failed += failed * connectors.ActivityStep.Seconds()
	c.all += (failed + decided) * connectors.ActivityStep.Seconds()
	c.span += connectors.ActivityStep
}

func (c *orderCount) failedShare() float64 { return c.failed / max(c.all, 1) }

func countOrders(steps []connectors.Activity, now time.Time) (recent, earlier orderCount) {
	for i := range steps {
		if now.Sub(steps[i].End) < failureWindow {
			recent.addStep(&steps[i])
		} else {
			earlier.addStep(&steps[i])
		}
	}
	return recent, earlier
}

func listOrderAlarms(recent, earlier orderCount) []connectors.Alarm {
	share := recent.failedShare()
	// The first seconds after a start may have been good by chance.
	isComparable := earlier.all >= minOrders && earlier.span >= failureWindow
	hasRisen := isComparable && share >= max(0.1, 2*earlier.failedShare())
	// A failure that lasts becomes its own past, so half of all orders are too many whatever came before.
	if math.Round(recent.failed) < minOrders || !hasRisen && share < 0.5 {
		return nil
	}
	message := fmt.Sprintf("%.0f%% of the cluster's orders have failed in the last five minutes, %.0f of %.0f", 100*share, recent.failed, recent.all)
	if isComparable {
		message += fmt.Sprintf(", against %.0f%% before", 100*earlier.failedShare())
	}
	return []connectors.Alarm{{Code: codeOrdersFailing, Message: message,
		Action: "check the reasons in the failed orders; " +
			"look for sold-out products, a stopped stock feed, or a change of policy or locations"}}
}

package proposal

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Categories learns how the products of a category sell at one place. That is the prior of their forecasts.
type Categories struct {
	Reported operators.In[Pace]          `name:"pace.reported" call:"learnPace" since:"feature.DemandPosterior"`
	Priors   operators.Publication[Pace] `name:"category_paces" since:"feature.DemandPosterior"` // row: the key

	sums         operators.Table[CategorySum] `name:"sums" rows:"1"`
	publishTimer operators.Timer              `name:"publish" call:"publishPrior"`
}

// CategorySum adds up the paces that a category's products have reported.
type CategorySum struct {
	Pace    Pace `v:"pace"`    // in whole units
	Pending bool `v:"pending"` // it is about to be published
}

const (
	reportPause  = 7 * state.Day // between two reports of an SKU, and the least time that one rests on
	publishPause = state.Hour    // gathers reports, since every group stores a broadcast
	// categoryWindow lets old reports fade. Each counts for one reportPause.
	categoryWindow = 128 * reportPause
)

func (o *Categories) learnPace(c operators.Context, e *Pace) error {
	sum, _ := o.sums.Get(c, "")
	if !sum.Pending {
		o.publishTimer.Set(c, "", c.LogTime()+publishPause)
	}
	sum.Pace, sum.Pending = sum.Pace.addPace(*e), true
	sum.Pace.addSales(0, 0, categoryWindow)
	o.sums.Set(c, "", sum)
	return nil
}

func (o *Categories) publishPrior(c operators.Context, _ string) error {
	sum, _ := o.sums.Get(c, "")
	o.sums.Set(c, "", CategorySum{Pace: sum.Pace})
	o.Priors.Publish(c, c.Key(), sum.Pace)
	return nil
}

// categoryKey is short and valid whatever the category is called.
func categoryKey(category string) string {
	return operators.RowNumber(event.HashContent(nil, category))
}

// readCategoryPrior returns what the SKU's category adds to the peers of its places.
func (tx *txn) readCategoryPrior(category string) Pace {
	if category == "" {
		return Pace{}
	}
	learned := tx.o.Priors.Get(tx.c, categoryKey(category))
	if learned == nil || learned.Demands == 0 {
		return Pace{}
	}
	prior := learned.scaleToDemands(ratePriorDemands)
	prior.Units = mulDiv(prior.Units, tx.scale, 1)
	return prior
}

func (tx *txn) isPaceDue() bool { return tx.now >= tx.head.Reported+reportPause }

// sumUsualPaces sums the places that have sold the SKU for long enough.
func (tx *txn) sumUsualPaces() (sum Pace) {
	for i := range tx.places {
		if row := &tx.places[i].row; row.Stocked >= reportPause && row.Usual.Span > 0 && row.Usual.isActive() {
			sum = sum.addPace(row.Usual)
		}
	}
	return sum
}

// reportPace tells the category what the SKU sells in a week at a place that sells it.
func (tx *txn) reportPace(category string, sum Pace) {
	if sum.Demands > 0 {
		tx.head.Reported = tx.now
		tx.o.Report.Emit(tx.c, categoryKey(category), &Pace{Span: reportPause,
			Units: mulDiv(sum.Units, reportPause, sum.Span) / state.Decimal(tx.scale), Demands: mulDiv(sum.Demands, reportPause, sum.Span)})
	}
}

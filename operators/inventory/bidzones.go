package inventory

import (
	"cmp"

	"anabranch.dev/operators"
	"anabranch.dev/operators/bidprice"
	"anabranch.dev/operators/event"
)

// Stocktaking is a run of the solver for an SKU with many shelves, which sums them into zones step by step.
type Stocktaking struct {
	Next   string          `v:"next"` // the first shelf of the next step
	Sums   stockSums       `v:"sums"`
	Zoning bidprice.Zoning `v:"zoning"`
}

// stockSums are what the solver needs of all shelves together.
type stockSums struct {
	Reserved int64 `v:"reserved"` // without undecided holds
	Free     int64 `v:"free"`
}

func (sums *stockSums) addShelves(fd *finder, shelves []*Shelf) {
	for _, s := range shelves {
		sums.Reserved, sums.Free = sums.Reserved+s.Marks.Reserved-s.Marks.Undecided, sums.Free+fd.publishedATP(s)
	}
}

// beginStocktaking makes the first step. It replaces a run that is under way, since that may have failed.
func (pr *pricer) beginStocktaking(shelves []*Shelf, next string) {
	run := Stocktaking{Zoning: bidprice.NewZoning(pr.o.DemandMap.Get(pr.c, event.DestinationsKey))}
	pr.o.stocktakingSteps.Continue(pr.c, pr.takeStock(run, shelves, next))
}

func (o *Operator) continueStocktaking(c operators.Context, _ string) (operators.Progress, error) {
	if run, isRunning := o.stocktakings.Get(c, ""); isRunning {
		tx := o.beginTxn(c)
		shelves, next := tx.listStep(run.Next)
		return tx.pricer.takeStock(run, shelves, next), nil
	}
	return operators.Done(), nil
}

func (pr *pricer) takeStock(run Stocktaking, shelves []*Shelf, next string) operators.Progress {
	run.Next = next
	run.Sums.addShelves(&pr.finder, shelves)
	if pr.pricing != nil {
		run.Zoning.AddPlaces(pr.listPricedPlaces(shelves))
	}
	if next != "" {
		pr.o.stocktakings.Set(pr.c, "", run)
		return operators.More("")
	}
	pr.o.stocktakings.Delete(pr.c, "")
	pr.renewSheet(run.Sums, func(sheet *bidprice.Sheet, p *bidprice.Problem) {
		pr.solver.SolveZones(&run.Zoning, p)
		sheet.Curves, sheet.Zoning = nil, &run.Zoning
	})
	return operators.Done()
}

// deriveCurves returns a sheet with the curves that the zones give to the locations of some offers.
func (pr *pricer) deriveCurves(zoning *bidprice.Zoning, offers []event.Available) *bidprice.Sheet {
	sheet, now, horizon := &pr.derivedSheet, pr.c.LogTime(), horizonOf(pr.pricing)
	sheet.Curves = sheet.Curves[:0]
	var inbound []event.Inbound
	hasTills := zoning.LostSale > 0 && pr.o.tills.HasRows(pr.c)
	if hasTills {
		inbound = pr.arrivals.promisableInbound(nil)
	}
	for i := range offers {
		location := offers[i].Location
		if i > 0 && offers[i-1].Location == location {
			continue
		}
		l := cmp.Or(pr.o.lookupLocation(pr.c, location), &noLocation)
		at := bidprice.Place{Location: location, Origin: bidprice.Origin{Lat: l.Lat, Lon: l.Lon}}
		if hasTills {
			till, _ := pr.o.tills.Get(pr.c, location)
			at.Till, at.Coming = till.Forecast(now, horizon), event.WholeUnits(sumComing(inbound, location, now, horizon), pr.rules.decimals)
		}
		sheet.Curves = append(sheet.Curves, zoning.CurveOf(&at))
	}
	return sheet
}

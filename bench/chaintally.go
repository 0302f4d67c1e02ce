package bench

import (
	"bytes"
	"encoding/json"
	"fmt"
)

// chainTally reads the decisions of a [Chain] run once it has ended, so that this takes no time from the run.
type chainTally struct {
	decisions [][]byte // the first of each order; under the mutex of memoryKafka
}

// firstAttempt marks an order's first decision. Others follow if a till sells what was reserved.
var firstAttempt = []byte(`"attempt":1,"lines"`)

// keepIfFirst keeps a record of the decisions' topic, and reports whether it is an order's first decision.
func (t *chainTally) keepIfFirst(value []byte) bool {
	isFirst := bytes.Contains(value, firstAttempt)
	if isFirst {
		t.decisions = append(t.decisions, bytes.Clone(value))
	}
	return isFirst
}

// fillResult counts lines and parcels. It returns the units that orders have got beyond the opening stock, of the
// SKUs whose stock nothing else changes.
func (t *chainTally) fillResult(r *ChainResult, load *chainGenerator) (oversold int64, err error) {
	taken, parcels := map[string]map[string]int64{}, 0 // by SKU and location
	for _, value := range t.decisions {
		var d struct {
			Lines []struct {
				SKU   string
				Parts []struct {
					Location string
					Quantity int64
				}
			}
		}
		if err := json.Unmarshal(value, &d); err != nil {
			return 0, fmt.Errorf("read a decision: %w", err)
		}
		from := map[string]bool{}
		for _, line := range d.Lines {
			r.Lines++
			if len(line.Parts) == 0 {
				r.UnfilledLines++
			}
			if taken[line.SKU] == nil {
				taken[line.SKU] = map[string]int64{}
			}
			for _, part := range line.Parts {
				taken[line.SKU][part.Location] += part.Quantity
				from[part.Location] = true
			}
		}
		parcels += len(from)
	}
	r.ParcelsPerOrder = round3(float64(parcels) / float64(max(1, len(t.decisions))))
	for sku := range load.skus {
		for store := 0; isSoldOnlyOnline(sku) && store < load.stores; store++ {
			oversold += max(0, taken[skuName(sku)][locationName(store)]-load.openingUnits(sku, store))
		}
	}
	return oversold, nil
}

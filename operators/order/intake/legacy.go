package intake

import (
	"math"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
)

// mergeAsRow is mergeParked below feature.SteppedScans, where each merged event has a row.
func (pk *Parking) mergeAsRow(c operators.Context, p *Parked) bool {
	same, chunks := "", int64(0)
	pk.Rows.Scan(c, "", func(row string, x *Parked) bool {
		event, first := strings.CutSuffix(row, firstChunk)
		if first && same != "" {
			return false
		}
		if first && x.Kind == p.Kind && x.Attempt == p.Attempt && !x.Told {
			same = event
		}
		if same != "" {
			chunks++
		}
		return true
	})
	if same == "" {
		return false
	}
	pk.Rows.Set(c, same+"/"+ZeroPad(chunks, 3), *p)
	return true
}

// partsPerRowAt returns how many parts one row of a parked event has at most.
func partsPerRowAt(level uint8) int {
	if level < feature.LargeShipments {
		return math.MaxInt
	}
	return parkedLines
}

// trimToLevel clears the content where a level knows a document only by its number.
func (d *Document) trimToLevel(level uint8) {
	if level < feature.DocumentContent {
		d.Content = 0
	}
}

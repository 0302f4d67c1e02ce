package intake

import "anabranch.dev/operators"

// HasTracking reports whether a shipment names its carrier or its tracking number.
func (p *Parked) HasTracking() bool { return p.Carrier != "" || p.TrackingNumber != "" }

// AdmitTracking turns the repeat of a shipment into an event of [KindTracked], which waits behind the first report.
// It returns [operators.ErrDuplicate] if a parked report has the same news.
func (dl *DocumentLog) AdmitTracking(c operators.Context, p *Parked) error {
	p.Kind, p.Document = KindTracked, TrimDocument(p.Document)
	isKnown := false
	dl.Parking.ScanWaiting(c, func(_ string, x *Parked) {
		if TrimDocument(x.Document) != p.Document {
			return
		}
		hasSameTracking := x.Carrier == p.Carrier && x.TrackingNumber == p.TrackingNumber
		isKnown = isKnown || hasSameTracking && HashDocument(x) == HashDocument(p)
		if x.Kind == KindShipped {
			p.Behind = max(p.Behind, x.Time)
		}
	})
	if isKnown {
		return operators.ErrDuplicate
	}
	return nil
}

// ForgetShipment removes the document of a report that has turned out to be no shipment. If that report was the first
// of its number to arrive, the earliest of the others takes its row, since the search for a repeat begins there.
func (dl *DocumentLog) ForgetShipment(c operators.Context, document string) {
	row := DocumentRow(KindShipped, document)
	dl.Rows.Delete(c, row)
	if TrimDocument(document) != document {
		return
	}
	earliestRow, earliest := "", Document{}
	dl.Rows.Each(c, row+"#", func(key string, d *Document) {
		if TrimDocument(key) == row && (earliestRow == "" || d.Time < earliest.Time) {
			earliestRow, earliest = key, *d
		}
	})
	if earliestRow != "" {
		dl.Rows.Delete(c, earliestRow)
		dl.Rows.Set(c, row, earliest)
	}
}

// ListParkedShipments returns the document rows of the shipments that are not booked: they wait, or were refused.
func (pk *Parking) ListParkedShipments(r operators.Reader) (rows []string) {
	pk.scanEvents(r, func(_ string, p *Parked) bool {
		if p.Kind == KindShipped {
			rows = append(rows, DocumentRow(p.Kind, p.Document))
		}
		return true
	})
	return rows
}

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

package order

// spillLegacy must follow every change of a small order. Below [leanLevel] an order is large as
// soon as it outgrows its row, even if it would fit again when the call ends.
func (o *Order) spillLegacy() {
	if o.level < leanLevel && o.smallBytes() > maxSmallBytes {
		o.spill()
	}
}

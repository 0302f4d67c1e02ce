package order

// noteLegacySize must follow every change of a small order. Below [leanLevel] an order is large
// once it has outgrown its row, even if it would fit again when the call ends.
func (o *Order) noteLegacySize() {
	if o.level < leanLevel && !o.outgrown {
		o.outgrown = o.smallBytes() > maxSmallBytes
	}
}

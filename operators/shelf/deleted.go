package shelf

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/reference"
)

// forwardDeletion tells the location's SKUs that it was deleted or described again. Only its list knows which they are.
func (o *Operator) forwardDeletion(c operators.Context, _ *reference.DeletionChanged) error {
	return o.deletionSteps.Fire(c, "")
}

func (o *Operator) notifySKUs(c operators.Context, from string) (operators.Progress, error) {
	items, next := o.items.Page(c, operators.RowKey("sku"), from, o.deletionSteps.Limit(c))
	for _, item := range items {
		o.DeletionForwarded.Emit(c, item.SKU, &reference.DeletionChanged{Location: c.Key()})
	}
	return operators.MoreFrom(next), nil
}

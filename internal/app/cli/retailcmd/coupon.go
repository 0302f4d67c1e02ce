package retailcmd

import (
	"github.com/spf13/cobra"

	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/operators/coupon"
)

const couponCheckExample = "  anabranch coupon check 5X2M9QHT0VDC7KAW3RZE81NB4G"

func newCoupon() *cobra.Command {
	return ui.NewGroup("coupon", "Check coupons", couponCheckExample, newCouponCheck())
}

func newCouponCheck() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "check CODE",
		Short:   "Check whether a coupon code would be accepted, without redeeming it",
		Example: couponCheckExample,
		Args:    cobra.ExactArgs(1),
	}
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, args []string) error {
		return printAnswer(cmd.Context(), c, out, api.Post(map[string]string{"code": args[0]}, "coupon-checks"), renderCouponCheck)
	})
}

func renderCouponCheck(a *coupon.Check, w *ui.Page) {
	if a.Accepted {
		w.Printf("would be accepted until %s\n", a.ValidUntil)
	} else {
		w.Printf("would be declined: %s\n", a.Reason)
	}
	if a.Campaign != "" {
		w.Printf("%s, id %s\n", nameCoupon(a.Campaign, a.Brand), a.Coupon)
	}
	switch {
	case a.DiscountPercent > 0:
		w.Printf("worth %s %% off\n", a.DiscountPercent)
	case a.DiscountAmount > 0:
		w.Printf("worth %s %s off\n", a.DiscountAmount, a.Currency)
	}
}

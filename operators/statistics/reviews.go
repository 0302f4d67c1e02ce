package statistics

import (
	"strconv"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Reviews sums the reviews of products by day. Its key is a [ReviewKey], which holds one product at one location on
// one day. So the table needs no limit, and no brand's sums depend on another's.
type Reviews struct {
	Counted operators.In[event.ReviewCounted] `name:"review.counted" call:"addReview" since:"feature.ProductReviews"`

	Locations operators.Broadcast[event.Location] `name:"locations"`
	Products  operators.Broadcast[event.Product]  `name:"products"`
	Policies  operators.Broadcast[event.Policy]   `name:"policies"`

	sums operators.Table[ReviewSum] `name:"sums" lifetime:"ReviewDaysKept*state.Day"` // row: a hash of the details
}

// Limits of the sums of reviews.
const (
	// Limit (retention, days): Daily product review totals.
	// Beyond: Reports omit the day.
	ReviewDaysKept = 400
	// Limit (reports): A product review's rating.
	// Beyond (refusal): The review counts as unrated, and the report shows a warning.
	MaxRating = 100
)

// OffScale stands for a rating that is negative, or above [MaxRating].
const OffScale = -1

// ReviewSum counts the reviews that have the same details.
type ReviewSum struct {
	SKU      string `v:"sku"`
	Location string `v:"location"`
	Day      string `v:"day"` // see [policy.Calendar.DateAtLocationOrDefault]
	Channel  string `v:"channel"`
	Rating   int64  `v:"rating"` // 0 if they have none, or [OffScale]

	// What the product had when they were counted.
	Brand    string `v:"brand"`
	Category string `v:"category"`
	Style    string `v:"style"`

	Reviews int64 `v:"reviews"`
}

var reviewSums = Daily[ReviewSum]{RowKey: func(s *ReviewSum) string {
	hash := event.HashContent([]int64{s.Rating}, s.SKU, s.Location, s.Day, s.Channel, s.Brand, s.Category, s.Style)
	return operators.RowNumber(hash)
}}

// ReviewKey returns where a review is summed. It begins with the day by UTC, so that earlier days can leave memory.
func ReviewKey(e *event.ReviewCounted) string {
	return strconv.FormatInt(int64(e.Time/state.Day), 10) + "/" + strconv.FormatUint(event.HashContent(nil, e.SKU, e.Location), 36)
}

func (o *Reviews) addReview(c operators.Context, e *event.ReviewCounted) error {
	day := operators.Scratch[policy.Calendar](c).DateAtLocationOrDefault(c, o.Policies, o.Locations, e.Location, e.Time)
	s := ReviewSum{SKU: e.SKU, Location: e.Location, Day: day, Channel: e.Channel, Rating: e.Rating}
	if e.Rating < 0 || e.Rating > MaxRating {
		s.Rating = OffScale
	}
	if p := o.Products.Get(c, e.SKU); p != nil {
		s.Brand, s.Category, s.Style = p.Brand, p.Category, p.Style
	}
	Add(c, o.sums, &reviewSums, s, func(sum *ReviewSum) { sum.Reviews++ })
	return nil
}

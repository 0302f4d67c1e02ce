// Package review sums the reviews of products by day, for the report of them. It decides nothing, and names no person.
//
// The stage that takes a review sends it here once, so the sums equal a batch count over the applied events. A key
// holds one product at one location on one day. So no sum needs a bound, and no brand's depend on another's.
package review

//go:generate go run anabranch.dev/internal/visitgen .

import (
	"strconv"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// Operator sums reviews. Its key is a [Key].
type Operator struct {
	Counted operators.In[event.ReviewCounted] `name:"review.counted" call:"addReview" since:"feature.ProductReviews"`

	Locations operators.Broadcast[event.Location] `name:"locations"`
	Products  operators.Broadcast[event.Product]  `name:"products"`
	Policies  operators.Broadcast[event.Policy]   `name:"policies"`

	sums operators.Table[Sum] `name:"sums" lifetime:"DaysKept*state.Day"` // row: a hash of the details
}

// Limits of the sums.
const (
	// Limit (retention, days): The daily sums of reviews.
	// Beyond: Reports leave out the day.
	DaysKept = 400
	// Limit (reports): The rating of a review.
	// Beyond (refusal): The review counts without a rating, and the report warns of it.
	MaxRating = 100
)

// OffScale stands for a rating that is negative, or above [MaxRating].
const OffScale = -1

// Sum counts the reviews that have the same details.
type Sum struct {
	SKU      string `v:"sku"`
	Location string `v:"location"`
	Day      string `v:"day"` // see [policy.FindZone]
	Channel  string `v:"channel"`
	Rating   int64  `v:"rating"` // 0 if they have none, or [OffScale]

	// What the product had when they were counted.
	Brand    string `v:"brand"`
	Category string `v:"category"`
	Style    string `v:"style"`

	Reviews int64 `v:"reviews"`
}

// Key returns where a review is summed. It begins with the day by UTC, so that earlier days can leave memory.
func Key(e *event.ReviewCounted) string {
	return strconv.FormatInt(int64(e.Time/state.Day), 10) + "/" + strconv.FormatUint(event.HashContent(nil, e.SKU, e.Location), 36)
}

func (o *Operator) addReview(c operators.Context, e *event.ReviewCounted) error {
	zone := policy.FindZone(c, o.Policies, o.Locations, e.Location)
	day := operators.Scratch[reference.TimeZones](c).LocalDate(zone, e.Time)
	s := Sum{SKU: e.SKU, Location: e.Location, Day: day, Channel: e.Channel, Rating: e.Rating}
	if e.Rating < 0 || e.Rating > MaxRating {
		s.Rating = OffScale
	}
	if p := o.Products.Get(c, e.SKU); p != nil {
		s.Brand, s.Category, s.Style = p.Brand, p.Category, p.Style
	}
	row := operators.RowNumber(event.HashContent([]int64{s.Rating}, s.SKU, s.Location, s.Day, s.Channel, s.Brand, s.Category, s.Style))
	before, _ := o.sums.Get(c, row)
	s.Reviews = before.Reviews + 1
	o.sums.Set(c, row, s)
	return nil
}

package report

import (
	"strconv"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/review"
)

// The sums of the measure reviews.
const (
	sumOfReviews = iota
	sumOfRated
	sumOfRatings
	sumOfOneStar // the other stars follow
)

// starColumns is how many ratings have a column of their own: those of the usual scale.
const starColumns = 5

var reviews = &measure{
	name: "reviews", help: "Reviews of products, and their ratings", role: "act", stage: "reviews",
	dimensions: byPlaceAndDay(byChannel, byBrand, byCategory, bySKU, byStyle, byRating), usual: []dimension{bySKU},
	figures: []figure{
		newCount("reviews", sumOfReviews, "Events of the type product.reviewed"),
		newCount("rated", sumOfRated, "Those with a score"),
		newScore("mean_rating", sumOfRatings, sumOfRated, "The mean of their scores"),
		newCount("rated_1", sumOfOneStar, "Those with the score 1"),
		newCount("rated_2", sumOfOneStar+1, "Those with the score 2"),
		newCount("rated_3", sumOfOneStar+2, "Those with the score 3"),
		newCount("rated_4", sumOfOneStar+3, "Those with the score 4"),
		newCount("rated_5", sumOfOneStar+4, "Those with the score 5"),
	},
	daysKept:  review.DaysKept,
	limits:    []string{"Counting begins with feature level 7."},
	forBrands: true,
	begin:     readReviews,
}

func readReviews(s *scan, _ operators.Reader) (readKey, error) {
	products := findBroadcast[event.Product](s, "products")
	var offScale, withoutColumn int64
	s.finish = func() {
		s.warnIf(offScale > 0, "Reviews whose score is negative or above %d count as not rated. There are %d.", review.MaxRating, offScale)
		s.warnIf(withoutColumn > 0 && !s.uses(byRating), "Ratings above %d count in the mean, but have no column. There are %d: ask by rating to see them.", starColumns, withoutColumn)
	}
	return readRows(s, "sums", func(r operators.Reader, sum *review.Sum) {
		f := fact{byPlace: sum.Location, byDay: sum.Day, byChannel: sum.Channel, bySKU: sum.SKU, byBrand: sum.Brand, byCategory: sum.Category, byStyle: sum.Style}
		if p := products.Get(r, sum.SKU); p != nil && sum.Brand+sum.Category+sum.Style == "" { // it was described only later
			f[byBrand], f[byCategory], f[byStyle] = p.Brand, p.Category, p.Style
		}
		numbers := [sumOfOneStar + starColumns]int64{sumOfReviews: sum.Reviews}
		if sum.Rating > 0 {
			f[byRating] = strconv.FormatInt(sum.Rating, 10)
			numbers[sumOfRated], numbers[sumOfRatings] = sum.Reviews, sum.Reviews*sum.Rating
		}
		x := s.ensureRow(&f, len(numbers))
		switch {
		case x == nil:
			return
		case sum.Rating == review.OffScale:
			offScale += sum.Reviews
		case sum.Rating > starColumns:
			withoutColumn += sum.Reviews
		case sum.Rating > 0:
			numbers[sumOfOneStar+sum.Rating-1] = sum.Reviews
		}
		x.addNumbers(numbers[:])
	}), nil
}

package report

import (
	"strconv"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/statistics"
)

// starSums has the ratings with a column of their own: those of the usual scale.
var starSums = [...]sumName{sumRated1, sumRated2, sumRated3, sumRated4, sumRated5}

const starColumns = int64(len(starSums))

var reviews = &measure{
	name: "reviews", help: "Reviews of products, and their ratings", role: "act", stage: "reviews",
	dimensions: byPlaceAndDay(byChannel, byBrand, byCategory, bySKU, byStyle, byRating), usual: []dimension{bySKU},
	figures: []figure{
		newCount("reviews", sumEvents, "Events of the type product.reviewed"),
		newCount("rated", sumRated, "Reviews with a score"),
		newScore("mean_rating", sumScores, sumRated, "The mean review score"),
		newCount("rated_1", sumRated1, "Reviews with the score 1"),
		newCount("rated_2", sumRated2, "Reviews with the score 2"),
		newCount("rated_3", sumRated3, "Reviews with the score 3"),
		newCount("rated_4", sumRated4, "Reviews with the score 4"),
		newCount("rated_5", sumRated5, "Reviews with the score 5"),
	},
	daysKept:  statistics.ReviewDaysKept,
	limits:    []string{"Counting begins with feature level 7."},
	forBrands: true,
	begin:     readReviews,
}

func readReviews(s *scan, _ operators.Reader) (readKey, error) {
	products := findBroadcast[event.Product](s, "products")
	var offScale, withoutColumn int64
	s.finish = func() {
		s.warnIf(offScale > 0, "Reviews whose score is negative or above %d count as not rated. There are %d.", statistics.MaxRating, offScale)
		s.warnIf(withoutColumn > 0 && !s.uses(byRating), "Ratings above %d count in the mean, but have no column. "+
			"There are %d: group by rating to see them.", starColumns, withoutColumn)
	}
	return readRows(s, "sums", func(r operators.Reader, sum *statistics.ReviewSum) {
		f := fact{byPlace: sum.Location, byDay: sum.Day, byChannel: sum.Channel, bySKU: sum.SKU, byBrand: sum.Brand, byCategory: sum.Category, byStyle: sum.Style}
		if p := products.Get(r, sum.SKU); p != nil && sum.Brand+sum.Category+sum.Style == "" { // it was described only later
			f[byBrand], f[byCategory], f[byStyle] = p.Brand, p.Category, p.Style
		}
		if sum.Rating > 0 {
			f[byRating] = strconv.FormatInt(sum.Rating, 10)
		}
		x := s.ensureRow(&f)
		switch {
		case x == nil:
			return
		case sum.Rating == statistics.OffScale:
			offScale += sum.Reviews
		case sum.Rating > starColumns:
			withoutColumn += sum.Reviews
		case sum.Rating > 0:
			x.add(starSums[sum.Rating-1].plus(sum.Reviews))
		}
		x.add(sumEvents.plus(sum.Reviews))
		if sum.Rating > 0 {
			x.add(sumRated.plus(sum.Reviews), sumScores.plus(sum.Reviews*sum.Rating))
		}
	}), nil
}

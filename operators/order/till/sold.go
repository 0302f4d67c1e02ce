package till

import (
	"slices"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/reference"
)

// SoldQuestion asks what a receipt has sold; the key is a [ReceiptKey].
type SoldQuestion struct {
	Day string `v:"day"` // the local date of the sale, as a return names it
}

// SoldAnswer answers a [SoldQuestion].
type SoldAnswer struct {
	SKUs []string `v:"skus"` // sorted, with bundles and their parts; none once the lines have expired
}

func (o *Sales) answerSold(r operators.Reader, q *SoldQuestion) (*SoldAnswer, error) {
	if _, isDate := reference.ParseDay(q.Day); !isDate {
		return nil, nil
	}
	location, _, _ := strings.Cut(r.Key(), "/")
	zone := ""
	if l := o.Locations.Get(r, unescaper.Replace(location)); l != nil {
		zone = l.Timezone
	}
	sale := o.findSale(r, new(reference.TimeZones), zone, q.Day)
	if sale == nil {
		return nil, nil
	}
	var skus []string
	for _, l := range sale.listSold() {
		if l.SKU != "" {
			skus = append(skus, l.SKU)
		}
	}
	slices.Sort(skus)
	return &SoldAnswer{SKUs: slices.Compact(skus)}, nil
}

package terms

import "testing"

func TestClassify(t *testing.T) {
	for name, tt := range map[string]struct {
		repeat Repeat
		want   Case
	}{
		"the same event":                      {Repeat{SameEvent: true, SameSource: true, Cancelled: true}, Retry},
		"the same edit from another source":   {Repeat{SameEvent: true, SaysEdit: true}, Retry},
		"another source that has the same id": {Repeat{SameEvent: true}, Conflict},

		"the same terms":                       {Repeat{SameSource: true, Unchanged: true}, Retry},
		"the same terms, later":                {Repeat{SameSource: true, Unchanged: true, Age: Newer}, LaterRetry},
		"the same terms behind a cancellation": {Repeat{SameSource: true, Unchanged: true, Cancelling: true, Age: Newer}, RetryBehindCancel},
		"an earlier version again":             {Repeat{SameSource: true, KnownContent: true}, Retry},
		"changed back to an earlier version":   {Repeat{SameSource: true, KnownContent: true, Age: Newer}, Edit},

		"other terms":                         {Repeat{SameSource: true}, Edit},
		"other terms, older":                  {Repeat{SameSource: true, Age: Older}, Overtaken},
		"an older edit":                       {Repeat{SaysEdit: true, Age: Older}, Outdated},
		"an older version of a reservation":   {Repeat{SaysEdit: true, SaysReopen: true, IsReservation: true, Cancelled: true, Age: Older}, Overtaken},
		"other terms by POST /v1/orders":      {Repeat{SameSource: true, Awaited: true, SaysEdit: true}, Retry},
		"other terms of an imported order":    {Repeat{HasNoSource: true}, Retry},
		"an edit of an imported order":        {Repeat{HasNoSource: true, SaysEdit: true}, Edit},
		"the state of an imported order":      {Repeat{HasNoSource: true, IsImported: true, SaysReopen: true}, Edit},
		"an older state of an imported order": {Repeat{HasNoSource: true, IsImported: true, SaysReopen: true, Age: Older}, Overtaken},
		"an older state behind if_open":       {Repeat{SameSource: true, SaysReopen: true, Cancelling: true, WasClosed: true, Age: Older}, Overtaken},

		"after a cancellation":                 {Repeat{SameSource: true, Cancelled: true, Unchanged: true}, AfterCancellation},
		"after the cancellation of a rest":     {Repeat{SameSource: true, Cancelled: true, PartlyShipped: true, Unchanged: true}, Retry},
		"reopened by any source":               {Repeat{SaysReopen: true, Cancelled: true, Unchanged: true}, Reopening},
		"reopened by POST /v1/orders":          {Repeat{SaysReopen: true, Cancelled: true, Awaited: true}, Reopening},
		"reopened behind a cancellation":       {Repeat{SaysReopen: true, Cancelling: true}, Reopening},
		"reopened by a caller that can't wait": {Repeat{SaysReopen: true, Cancelling: true, Awaited: true}, Retry},
		"reopened before the newest version":   {Repeat{SaysReopen: true, Cancelled: true, Age: Older}, Outdated},
		"reopen without a cancellation":        {Repeat{SameSource: true, SaysReopen: true, Unchanged: true}, Retry},

		"the same goods from another source": {Repeat{KnownGoods: true}, Retry},
		"other goods from another source":    {Repeat{}, Conflict},
		"an edit from another source":        {Repeat{SaysEdit: true}, Edit},
		"the same goods in another channel":  {Repeat{SameSource: true, OtherMarket: true, KnownGoods: true}, Retry},
		"an edit in another channel":         {Repeat{SaysEdit: true, OtherMarket: true, KnownGoods: true}, Conflict},
		"reopened in another channel":        {Repeat{SaysReopen: true, Cancelled: true, OtherMarket: true, KnownGoods: true}, Conflict},
	} {
		if got := Classify(tt.repeat); got != tt.want {
			t.Errorf("%s: Classify(%+v) = %d; want %d", name, tt.repeat, got, tt.want)
		}
	}
}

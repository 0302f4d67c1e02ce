package kafka

import (
	"github.com/twmb/franz-go/pkg/kgo"

	"anabranch.dev/connectors"
)

// recordPool is a [kgo.PoolRecords] for the records of one response, which are converted at once
// and would otherwise be as much garbage as the response itself.
type recordPool struct {
	records []kgo.Record
	used    int
}

// maxPooledRecords bounds what is kept after a response of tiny records.
const maxPooledRecords = 1 << 15

// GetRecords implements [kgo.PoolRecords].
func (p *recordPool) GetRecords(n int) []kgo.Record {
	if p.used += n; p.used > len(p.records) {
		return make([]kgo.Record, n)
	}
	return p.records[p.used-n : p.used : p.used]
}

// PutRecords implements [kgo.PoolRecords]. reset takes all back at once.
func (p *recordPool) PutRecords([]kgo.Record) {}

// reset ends the use of all records.
func (p *recordPool) reset() {
	if p.used > len(p.records) && len(p.records) < maxPooledRecords {
		p.records = make([]kgo.Record, min(2*p.used, maxPooledRecords))
	} else {
		clear(p.records[:min(p.used, len(p.records))])
	}
	p.used = 0
}

// spareRecords are lists that the caller has given back.
type spareRecords [][]connectors.RawRecord

const maxSpareLists = 8

var _ connectors.Recycler = (*Fetcher)(nil)

// RecycleRecords implements [connectors.Recycler].
func (f *Fetcher) RecycleRecords(records []connectors.RawRecord) {
	if len(records) > 0 && len(records) <= maxPooledRecords && len(f.spare) < maxSpareLists {
		clear(records) // they point into their response
		f.spare = append(f.spare, records)
	}
}

func (s *spareRecords) take(n int) []connectors.RawRecord {
	if last := len(*s) - 1; last >= 0 {
		records := (*s)[last]
		if *s = (*s)[:last]; n <= cap(records) {
			return records[:n]
		}
	}
	return make([]connectors.RawRecord, n, n+n/8)
}

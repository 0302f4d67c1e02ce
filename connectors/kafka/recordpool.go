package kafka

import "github.com/twmb/franz-go/pkg/kgo"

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

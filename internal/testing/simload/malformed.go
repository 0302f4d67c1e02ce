package simload

import (
	"bytes"
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/retailwire"
	"anabranch.dev/internal/testing/sim"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
	"anabranch.dev/topology/retail"
)

// maxRecordBytes is low, so that oversized records are cheap to simulate.
const maxRecordBytes = 4 << 10

// malformedRecords lists ways to corrupt a record, with the expected dead letter code.
var malformedRecords = []struct {
	code  string
	value func(good []byte) []byte
}{
	{wire.CodeMalformedJSON, func(good []byte) []byte { return good[:len(good)*2/3] }},
	{wire.CodeMalformedJSON, func([]byte) []byte { return []byte("\x7fELF\x02\x01 is not a sale") }},
	{wire.CodeTooLarge, func(good []byte) []byte { return append(good, bytes.Repeat([]byte(" "), maxRecordBytes)...) }},
	{wire.CodeTooDeep, func([]byte) []byte { return []byte(strings.Repeat("[", 1000) + strings.Repeat("]", 1000)) }},
	{wire.CodeNotAnObject, func([]byte) []byte { return []byte(`["stock.received"]`) }},
	{wire.CodeWrongType, func(good []byte) []byte { return bytes.Replace(good, []byte(`"place-1"`), []byte(`{"place":1}`), 1) }},
	{wire.CodeWrongType, func(good []byte) []byte {
		return bytes.Replace(good, []byte(`"quantity":1`), []byte(`"quantity":"many"`), 1)
	}},
	{wire.CodeInvalidUTF8, func(good []byte) []byte { return bytes.Replace(good, []byte("shop"), []byte("sh\xff\xfe"), 1) }},
}

// newDecoder returns the production decoder.
func newDecoder(plan *topology.Plan) (*wire.Decoder, error) {
	key, err := wire.ParseKey(strings.Repeat("5a", wire.MinKeyBytes))
	if err != nil {
		return nil, err
	}
	pseudonyms, err := wire.NewPseudonymiser(wire.Privacy{Key: key})
	if err != nil {
		return nil, err
	}
	d := wire.NewDecoder(pseudonyms, retailwire.Formats()...)
	d.LimitRecordBytes(maxRecordBytes)
	return d, d.AddInputs(plan)
}

// Decode implements sim.Decoder.
func (l *Load) Decode(alias string, r *connectors.RawRecord, emit func(operators.Event)) operators.Mark {
	return l.decoder.Decode(alias, r, emit)
}

// Fields implements sim.Describer: dead letters show what they show on a node.
func (l *Load) Fields(v state.Visitable) []operators.Field { return wire.ShownFields(v) }

// sendRawRecord sends JSON bytes, usually malformed.
func (l *Load) sendRawRecord(r *rand.Rand, at state.Time, emit func(sim.Input)) {
	good := fmt.Appendf(nil, `{"id":"raw-%d","source":"shop","type":"stock.received","time":%q,"sku":%q,"location":"place-1","quantity":1,"document":"raw-%d"}`,
		l.n, at.Wall().Format(time.RFC3339), skuName(r.IntN(skus)), l.n)
	in := sim.Input{Topic: retail.TopicStock, Partition: r.IntN(stockPartitions), Value: good, After: randomDelay(r)}
	if n := r.IntN(len(malformedRecords) + 1); n < len(malformedRecords) {
		in.Value = malformedRecords[n].value(good)
		l.refused[malformedRecords[n].code]++
	}
	emit(in)
}

// checkMalformed checks that each malformed record was dead-lettered with its code, or lost (V11).
func (l *Load) checkMalformed(f *sim.Final) (errs []error) {
	left := maps.Clone(l.refused)
	for i := range f.Lost {
		if r := f.Lost[i].Reject; r != nil {
			left[r.Code]--
		}
	}
	for _, rec := range f.Records {
		if d, ok := rec.Payload.Value.(*operators.DeadLetter); ok {
			left[d.Code]--
		}
	}
	for _, kind := range malformedRecords {
		if n := left[kind.code]; n != 0 {
			errs = append(errs, fmt.Errorf("V11: of %d hostile records %d are not dead letters %s", l.refused[kind.code], n, kind.code))
		}
	}
	return errs
}

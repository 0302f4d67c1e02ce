package ingest

import (
	"anabranch.dev/connectors"
	"anabranch.dev/operators"
)

// shiftedDecoder decodes the records of a mirror with the offsets that continue the lost partition's; see
// [core.PartitionState]. Its caller gives the events their real offsets.
type shiftedDecoder struct {
	connectors.Decoder
	shift int64
}

func shiftDecoder(d connectors.Decoder, shift int64) connectors.Decoder {
	if shift == 0 {
		return d
	}
	return shiftedDecoder{d, shift}
}

// Decode implements [connectors.Decoder].
func (d shiftedDecoder) Decode(topic string, r *connectors.RawRecord, emit func(operators.Event)) operators.Mark {
	r.Offset += d.shift
	mark := d.Decoder.Decode(topic, r, func(e operators.Event) {
		if e.Change != nil {
			e.Change = new(*e.Change)
			e.Change.OffsetShift = d.shift
		}
		emit(e)
	})
	r.Offset -= d.shift
	return mark
}

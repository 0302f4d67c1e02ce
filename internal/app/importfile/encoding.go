package importfile

import (
	"encoding/binary"

	"anabranch.dev/state/packing"
)

// encoder writes a record for a sorter. Only this process reads it again, so it has no names and no checks.
type encoder []byte

func (e *encoder) addInt64(n int64) { *e = binary.AppendVarint(*e, n) }

func (e *encoder) addInts(numbers ...int) {
	for _, n := range numbers {
		e.addInt64(int64(n))
	}
}

func (e *encoder) addBool(b bool) {
	if b {
		e.addInt64(1)
	} else {
		e.addInt64(0)
	}
}

func (e *encoder) addText(text string) {
	e.addInts(len(text))
	*e = append(*e, text...)
}

// addSortedText and addSortedInt write the parts of a key, whose bytes have the order of the values.
func (e *encoder) addSortedText(text string) { *e = append(append(*e, text...), 0) }
func (e *encoder) addSortedInt(n int64)      { *e = binary.BigEndian.AppendUint64(*e, uint64(n)^1<<63) }

// decoder reads what an encoder wrote. Its texts are parts of one copy of the record.
type decoder struct {
	data []byte
	text string
	at   int
}

func newDecoder(data []byte) decoder { return decoder{data: data, text: string(data)} }

func (d *decoder) readInt64() (n int64) {
	n, d.at = packing.IntAt(d.data, d.at)
	return n
}

func (d *decoder) readInt() int   { return int(d.readInt64()) }
func (d *decoder) readBool() bool { return d.readInt64() != 0 }

func (d *decoder) readText() string {
	size := d.readInt()
	d.at += size
	return d.text[d.at-size : d.at]
}

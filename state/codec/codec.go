// Package codec turns rows, events and log entries into bytes and back: the one
// encoding of everything that a replica stores or replicates.
//
// A value is a MessagePack array of its feature level and its fields in the
// order in which they visit themselves. Nested structs are arrays of their
// fields, absent optional values nil, a [state.Nested] a byte string that holds
// a value of its own. There are no maps and no floats, and each number and
// length has its shortest form: equal values have equal bytes, on every machine
// and in every run, and decoding accepts nothing else. Empty lists, strings and
// byte strings come back as their zero values.
//
// Decoding trusts nothing: lengths are checked against the bytes that are left
// before anything is allocated, and bytes left over are an error. It never
// panics and never keeps the bytes it was given.
//
// [Encoder] and [Decoder] are exported for generated Visit methods, which write and read runs
// of fields directly. Other code needs only [state.Visitor].
//
// The package also says what stored keys and stored rows look like and how they
// are hashed into a shard's digest; that is in row.go.
//
// Start at [Codec].
package codec

import (
	"errors"
	"sync"

	"anabranch.dev/state"
)

// ErrCorrupt is wrapped by every decoding error: the bytes are damaged, or were written by a
// build that knows more fields.
var ErrCorrupt = errors.New("corrupt encoding")

// Codec implements [state.Codec]. It is safe for use by several goroutines.
type Codec struct {
	encoders sync.Pool
	decoders sync.Pool
}

var _ state.Codec = (*Codec)(nil)

// New returns a codec.
func New() *Codec { return &Codec{} }

// Append appends v, written in the format of a feature level.
func (c *Codec) Append(b []byte, level uint8, v state.Visitable) ([]byte, error) {
	e := c.acquireEncoder()
	defer c.encoders.Put(e)
	if cap(b) > 0 {
		return e.encode(b, level, v)
	}
	out, err := e.encodeInScratch(level, v) // growing from nothing would leave twice its size as garbage
	if err != nil {
		return b, err
	}
	return append(b, out...), nil
}

// Size is the number of bytes that Append would add.
func (c *Codec) Size(level uint8, v state.Visitable) int {
	e := c.acquireEncoder()
	n := e.measure(level, v)
	c.encoders.Put(e)
	return n
}

// Decode reads what Append wrote into v, which must be empty.
func (c *Codec) Decode(b []byte, v state.Visitable) error {
	d, _ := c.decoders.Get().(*Decoder)
	if d == nil {
		d = new(Decoder)
	}
	err := d.decode(b, v)
	c.decoders.Put(d)
	return err
}

func (c *Codec) acquireEncoder() *Encoder {
	if e, ok := c.encoders.Get().(*Encoder); ok {
		return e
	}
	return new(Encoder)
}

// Unshared returns a codec that does what c does, for one goroutine at a time. It saves taking
// an encoder or decoder from a pool for each value.
func Unshared(c state.Codec) state.Codec {
	if _, ok := c.(*Codec); ok {
		return new(unshared)
	}
	return c
}

// Unshared is the function [Unshared], for callers that know only [state.Codec].
func (c *Codec) Unshared() state.Codec { return Unshared(c) }

type unshared struct {
	e Encoder
	d Decoder
}

func (u *unshared) Append(b []byte, level uint8, v state.Visitable) ([]byte, error) {
	return u.e.encode(b, level, v)
}

func (u *unshared) Size(level uint8, v state.Visitable) int  { return u.e.measure(level, v) }
func (u *unshared) Decode(b []byte, v state.Visitable) error { return u.d.decode(b, v) }

// DecodeLevel returns the feature level that a value was written in, so that a reader
// which doesn't know it can wait instead of decoding.
func DecodeLevel(b []byte) (uint8, error) {
	d := Decoder{r: FieldReader{b: b}}
	d.openValue()
	return d.level, d.r.err
}

package packing

import (
	"encoding/binary"
	"math"
	"slices"
	"testing"

	"anabranch.dev/state"
)

// outcome is what a read returns, or how it fails.
type outcome struct {
	value   any
	next    int
	failure string
}

func tryRead[T any](read func() (T, int)) (o outcome) {
	defer func() {
		switch recover().(type) {
		case nil:
		case *state.Fault:
			o.failure = "fault"
		default:
			o.failure = "panic"
		}
	}()
	value, next := read()
	return outcome{value: value, next: next}
}

// checkField reads the field at offset 1 in each way. want is nil if the field ends early.
func checkField[T any](t *testing.T, packed string, want *outcome, method func(*Reader) T, at func(string, int) (T, int)) {
	t.Helper()
	check := func(name, failure string, read func() (T, int)) {
		expected := outcome{failure: failure}
		if want != nil {
			expected = *want
		}
		if got := tryRead(read); got != expected {
			t.Errorf("%s reads %x as %T = %+v; want %+v", name, packed[1:], *new(T), got, expected)
		}
	}
	check("the function", "panic", func() (T, int) { return at(packed, 1) })
	for failure, r := range map[string]Reader{"fault": NewReader(packed), "panic": NewOperatorReader(packed)} {
		check("a Reader", failure, func() (T, int) {
			r.ReadFixed(1)
			return method(&r), r.Offset()
		})
	}
}

// All reads agree with package binary, and bytes that end early fail in the way that their owner expects.
func FuzzFields(f *testing.F) {
	for _, n := range []uint64{0, 1, 2, 127, 128, 1 << 14, math.MaxInt64, 1 << 63, math.MaxUint64} {
		whole := append(binary.AppendUvarint(nil, n), "ab"...)
		for size := range len(whole) + 1 {
			f.Add(whole[:size])
		}
	}
	f.Add(append(slices.Repeat([]byte{0xff}, 9), 2))
	f.Fuzz(func(t *testing.T, b []byte) {
		unsigned, size := binary.Uvarint(b)
		if got := HasNumber(b); got != (size > 0) {
			t.Errorf("HasNumber(%x) = %t; want %t", b, got, size > 0)
		}
		if size < 0 {
			return // no writer produces more than 64 bits, and only HasNumber checks for them
		}
		var wantUint, wantInt, wantString *outcome
		if size > 0 {
			if got := SkipNumber(string(b), 0); got != size {
				t.Errorf("SkipNumber(%x) = %d; want %d", b, got, size)
			}
			signed, _ := binary.Varint(b)
			wantUint, wantInt = &outcome{value: unsigned, next: 1 + size}, &outcome{value: signed, next: 1 + size}
			if rest := b[size:]; unsigned <= uint64(len(rest)) {
				wantString = &outcome{value: string(rest[:unsigned]), next: 1 + size + int(unsigned)}
			}
		}
		packed := "\xff" + string(b)
		checkField(t, packed, wantUint, (*Reader).ReadUint, UintAt[string])
		checkField(t, packed, wantInt, (*Reader).ReadInt, IntAt[string])
		checkField(t, packed, wantInt, (*Reader).ReadInt, func(s string, at int) (int64, int) { return IntAt([]byte(s), at) })
		checkField(t, packed, wantString, (*Reader).ReadString, StringAt)
	})
}

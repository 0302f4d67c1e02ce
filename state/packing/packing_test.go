package packing

import (
	"errors"
	"fmt"
	"testing"

	"anabranch.dev/state"
)

func TestTimesAreStoredAsDocumented(t *testing.T) {
	const base = 100 * state.Day
	for distance, want := range map[state.Time]string{0: "00", state.Second: "04", -state.Second: "03", state.Second + 1: "0602", -1: "0201"} {
		b := AppendTime(nil, base+distance, base)
		if got := fmt.Sprintf("%x", b); got != want {
			t.Errorf("AppendTime(base%+d) = %s; want %s", distance, got, want)
		}
		r := NewReader(string(b))
		if got := r.ReadTime(base); got != base+distance || r.HasMore() {
			t.Errorf("ReadTime(%x) = base%+d, with %x left; want base%+d", b, got-base, r.Rest(), distance)
		}
	}
}

func TestNumberKeysSortByValue(t *testing.T) {
	if n, ok := ParseNumberKey(NumberKey(256)); n != 256 || !ok || NumberKey(255) >= NumberKey(256) {
		t.Errorf("NumberKey(256) = %x, which reads as %d, %t; want 256, above %x", NumberKey(256), n, ok, NumberKey(255))
	}
	if _, ok := ParseNumberKey(NumberKey(1) + NumberKey(2)); ok {
		t.Error("ParseNumberKey(two numbers) = true; want false")
	}
}

func TestShortBytesAreDamage(t *testing.T) {
	whole := string(AppendString(nil, fmt.Sprintf("%200d", 1))) // its length takes two bytes
	for size := range len(whole) {
		func() {
			defer func() {
				if f, ok := recover().(*state.Fault); !ok || !errors.Is(f, state.ErrDamaged) {
					t.Errorf("ReadString(%d of %d bytes) raises %v; want damage", size, len(whole), f)
				}
			}()
			r := NewReader(whole[:size])
			r.ReadString()
		}()
	}
}

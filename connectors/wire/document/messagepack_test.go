package document

import (
	"math"
	"testing"

	"github.com/vmihailenco/msgpack/v5"
)

func TestAppendPacked(t *testing.T) {
	encode := func(v any) []byte {
		b, err := msgpack.Marshal(v)
		if err != nil {
			t.Fatal(err)
		}
		return b
	}
	for _, c := range []struct {
		value []byte
		want  string
	}{
		{[]byte{0}, "0"}, {[]byte{0x7f}, "127"}, {[]byte{0xff}, "-1"}, {[]byte{0xe0}, "-32"},
		{encode(uint8(255)), "255"}, {encode(uint16(math.MaxUint16)), "65535"}, {encode(uint32(math.MaxUint32)), "4294967295"},
		{encode(uint64(math.MaxUint64)), "18446744073709551615"}, {encode(int8(-128)), "-128"}, {encode(int16(-129)), "-129"},
		{encode(int32(math.MinInt32)), "-2147483648"}, {encode(int64(math.MinInt64)), "-9223372036854775808"}, {encode(int64(5)), "5"},
		{encode(2.55), "2.55"}, {encode(float32(2.55)), "2.55"}, {encode(-0.12), "-0.12"}, {encode(6.0), "6.0"}, {encode(-61.5), "-61.5"},
		{encode(1e-6), "0.000001"}, {encode(1e-7), "1e-07"}, {encode(1e20), "100000000000000000000.0"}, {encode(1e21), "1e+21"},
		{encode(0.0), "0.0"}, {encode(0.30000000000000004), "0.30000000000000004"}, {encode(5e-324), "5e-324"},
	} {
		if got := string(appendPacked(nil, c.value)); got != c.want {
			t.Errorf("appendPacked(%x) = %s; want %s", c.value, got, c.want)
		}
	}
}

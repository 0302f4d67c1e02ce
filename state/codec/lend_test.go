package codec

import (
	"testing"

	"anabranch.dev/state"
)

type ownedBytes struct{ bytes []byte }

func (x *ownedBytes) Visit(v state.Visitor) { v.Bytes("bytes", &x.bytes) }

type borrowedBytes struct{ ownedBytes }

func (*borrowedBytes) BorrowsBytes() {}

func TestOnlyABorrowerSharesItsInput(t *testing.T) {
	c := Lending(New())
	input, err := c.Append(nil, 1, &ownedBytes{[]byte("a")})
	if err != nil {
		t.Fatal(err)
	}
	var borrowed borrowedBytes
	var owned ownedBytes
	for _, v := range []state.Visitable{&borrowed, &owned} {
		if err := c.Decode(input, v); err != nil {
			t.Fatal(err)
		}
	}
	input[len(input)-1] = 'b'
	if string(borrowed.bytes) != "b" || string(owned.bytes) != "a" {
		t.Errorf("after a change of the input, the borrower has %q and the other %q; want b and a", borrowed.bytes, owned.bytes)
	}
}

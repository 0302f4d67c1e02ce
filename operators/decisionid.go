package operators

import "encoding/binary"

// A decision id of the engine is [DecisionIDPrefix] and [DecisionIDBytes] bytes in lower-case hex:
//
//	shard (2 bytes) | hour of log time (3) | hash (10)
const (
	DecisionIDPrefix = "d-"
	DecisionIDBytes  = 15
)

// PackDecisionID returns the bytes that a decision id spells, and whether it has that form.
func PackDecisionID(id string) (packed [DecisionIDBytes]byte, ok bool) {
	if len(id) != len(DecisionIDPrefix)+2*DecisionIDBytes || id[:len(DecisionIDPrefix)] != DecisionIDPrefix {
		return packed, false
	}
	digits := id[len(DecisionIDPrefix):]
	// Thirty digits are not four words, so the last word overlaps the third.
	ok = packHex(packed[:], digits) && packHex(packed[4:], digits[8:]) && packHex(packed[8:], digits[16:]) && packHex(packed[11:], digits[22:])
	return packed, ok
}

// packHex converts eight hex digits at once, and checks them by converting them back.
func packHex(to []byte, digits string) bool {
	const ones = 0x0101010101010101
	text := binary.BigEndian.Uint64([]byte(digits[:8]))
	x := (text&(15*ones) + text>>6&ones*9) & (15 * ones)
	spelled := x + '0'*ones + (x+6*ones)>>4&ones*('a'-'0'-10)
	x = (x>>4 | x) & 0x00ff00ff00ff00ff
	x = (x>>8 | x) & 0x0000ffff0000ffff
	binary.BigEndian.PutUint32(to, uint32(x>>16|x))
	return spelled == text
}

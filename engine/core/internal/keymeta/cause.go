package keymeta

import (
	"encoding/binary"

	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/state/packing"
)

// AppendCause appends the cause that a timer inherits, with its time as the distance from base:
//
//	topic's name (string) | partition (varint) | offset (varint) | index (varint) |
//	source (string) | id (string) | time (time) | trace (string)
func AppendCause(b []byte, c *operators.Cause, base state.Time) []byte {
	b = binary.AppendVarint(binary.AppendVarint(binary.AppendVarint(packing.AppendString(b, c.Topic), c.Partition), c.Offset), c.Index)
	return packing.AppendString(packing.AppendTime(packing.AppendString(packing.AppendString(b, c.Source), c.ID), c.Time, base), c.Trace)
}

// ReadCause overwrites c with what [AppendCause] wrote with the same base.
func ReadCause(r *packing.Reader, c *operators.Cause, base state.Time) {
	c.Topic, c.Partition, c.Offset, c.Index = r.ReadString(), r.ReadInt(), r.ReadInt(), r.ReadInt()
	c.Source, c.ID, c.Time, c.Trace = r.ReadString(), r.ReadString(), r.ReadTime(base), r.ReadString()
}

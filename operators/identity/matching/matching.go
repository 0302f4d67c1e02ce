// Package matching scores how likely two descriptions are of one person, after Fellegi and
// Sunter, "A Theory for Record Linkage" (1969).
//
// Each field is a set of keyed hashes ([Value]), unreadable without the key but still
// comparable (Schnell, Bachteler and Reiher, "Privacy-preserving record linkage using Bloom
// filters", 2009). Two values have a level of agreement, and a [Model] weights each level of
// each field by its log₂ likelihood ratio. Weights and prior sum to the log₂ odds.
//
// All arithmetic is in integers, so every machine gives the same answer. Models are fitted
// elsewhere; package keyed makes the values.
//
// Start at [Model.Compare].
package matching

import (
	"cmp"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"math/bits"
	"slices"
	"strings"

	"anabranch.dev/state"
)

// FilterWords is the length of a bigram filter in words of 64 bits.
const FilterWords = 8

// Value is one field of a description as keyed hashes; 0 everywhere if the field is
// not known.
type Value struct {
	Exact  uint64              // of the whole value
	Sound  uint64              // of how it sounds, for words
	Filter [FilterWords]uint64 // of its bigrams
}

// Known reports whether the field has a value.
func (v *Value) Known() bool { return v.Exact != 0 }

// Level is how well two values agree.
type Level uint8

// Levels of agreement, best first. Unknown means that a value is missing.
const (
	Equal    Level = iota
	Close          // a letter or two apart
	Similar        // many of the same letters
	SameTone       // few of the same letters, but it sounds alike
	Different
	Unknown
)

// Levels is the number of levels that have a weight.
const Levels = int(Unknown)

func (l Level) String() string {
	return [...]string{"equal", "close", "similar", "same_tone", "different", "unknown"}[l]
}

// Thresholds of [Likeness].
const (
	closeFrom   = 78
	similarFrom = 60
)

// Agreement is how well two values agree.
func Agreement(a, b *Value) Level {
	switch {
	case !a.Known() || !b.Known():
		return Unknown
	case a.Exact == b.Exact:
		return Equal
	}
	likeness := Likeness(a, b)
	switch {
	case likeness >= closeFrom:
		return Close
	case likeness >= similarFrom:
		return Similar
	case a.Sound != 0 && a.Sound == b.Sound:
		return SameTone
	}
	return Different
}

// Likeness is Dice's coefficient of two bigram filters, 2·|a∧b| / (|a|+|b|), in
// hundredths, rounded down.
func Likeness(a, b *Value) int {
	both, all := 0, 0
	for i := range a.Filter {
		both += bits.OnesCount64(a.Filter[i] & b.Filter[i])
		all += bits.OnesCount64(a.Filter[i]) + bits.OnesCount64(b.Filter[i])
	}
	if all == 0 {
		return 0
	}
	return 200 * both / all
}

// Model weighs agreement. Weights are log₂ in millionths.
type Model struct {
	Fields []Field
	Prior  state.Decimal // log₂ of the odds that any two descriptions are of one person
}

// Field holds the weights of one field.
type Field struct {
	Name    string
	Weights [Levels]state.Decimal // by level
	// Common lists frequent values, sorted by hash. Agreeing on one is weaker evidence than
	// Weights[Equal].
	Common []Common
}

// Common is the weight of agreeing on a frequent value.
type Common struct {
	Exact  uint64
	Weight state.Decimal
}

func (f *Field) weightAt(l Level, v *Value) state.Decimal {
	if l == Equal {
		if i, found := slices.BinarySearchFunc(f.Common, v.Exact, func(c Common, exact uint64) int { return cmp.Compare(c.Exact, exact) }); found {
			return f.Common[i].Weight
		}
	}
	return f.Weights[l]
}

// MaxWeight bounds a weight, MaxFields the fields, so that sums can't overflow.
const (
	MaxWeight = 100 * state.One
	// Limit (customers): Fields per person record for identity matching.
	// Beyond (refusal): The event is rejected with `fields_invalid`.
	MaxFields = 64
)

// Check names every fault of a model.
func (m *Model) Check() (faults []string) {
	if n := len(m.Fields); n < 1 || n > MaxFields {
		faults = append(faults, fmt.Sprintf("fields: %d, want 1 to %d", n, MaxFields))
	}
	if m.Prior > MaxWeight || m.Prior < -MaxWeight {
		faults = append(faults, fmt.Sprintf("prior: %s is beyond ±%s", m.Prior, MaxWeight))
	}
	for i := range m.Fields {
		f := &m.Fields[i]
		for l, w := range f.Weights {
			if w > MaxWeight || w < -MaxWeight {
				faults = append(faults, fmt.Sprintf("fields[%d].%s: %s is beyond ±%s", i, Level(l), w, MaxWeight))
			}
		}
	}
	return faults
}

// Compare gives log₂ of the odds that two descriptions are of one person, in
// millionths: 6.63 is a probability of 0.99. Descriptions have the model's fields in
// its order; those beyond them are not looked at.
func (m *Model) Compare(a, b []Value) (odds state.Decimal) {
	odds = m.Prior
	for i := range min(len(m.Fields), len(a), len(b)) {
		if l := Agreement(&a[i], &b[i]); l != Unknown {
			odds += m.Fields[i].weightAt(l, &a[i])
		}
	}
	return odds
}

// MaxInBlock is the most descriptions that a useful block has.
//
// Limit (customers): Person records that share one blocking key value in identity matching. Only records that share
// such a value are compared.
// Beyond (forgets block_descriptions): The value is too common and is no longer used to find matches. Its links are
// removed.
const MaxInBlock = 100

// Block is what two descriptions must agree on to be compared: all of its parts.
type Block struct {
	name  string
	parts []part
}

// part is a hash of a field.
type part struct {
	field int
	sound bool // how it sounds, not how it is spelled
}

// ParseBlock reads a block: a field, or ~field for how it sounds, or several joined
// by +.
func ParseBlock(text string, fields []string) (Block, error) {
	b := Block{name: text}
	for name := range strings.SplitSeq(text, "+") {
		name, sound := strings.CutPrefix(name, "~")
		field := slices.Index(fields, name)
		if field < 0 {
			return b, fmt.Errorf("%q is none of the fields %v", name, fields)
		}
		b.parts = append(b.parts, part{field, sound})
	}
	return b, nil
}

// Key is the same for all descriptions that agree on the block, and differs from those
// of other blocks. It is "" for one that lacks a field.
//
//	the block's text, as given to ParseBlock | of each part: ":" | its Exact or Sound hash (16 hexadecimal digits)
func (b Block) Key(fields []Value) string {
	key := make([]byte, 0, len(b.name)+17*len(b.parts))
	key = append(key, b.name...)
	for _, p := range b.parts {
		v := &fields[p.field]
		n := v.Exact
		if p.sound {
			n = v.Sound
		}
		if n == 0 {
			return ""
		}
		key = fmt.Appendf(key, ":%016x", n)
	}
	return string(key)
}

// Pack encodes the value as text, which is empty if it is unknown.
// Otherwise it is these 80 bytes in standard base64 without padding, with each number in little endian:
//
//	Exact (8 bytes) | Sound (8) | each word of Filter, in order (8)
//
// It is packed by hand because it takes the place of the field's plain text in an event, and so must be one string.
func (v *Value) Pack() string {
	if !v.Known() {
		return ""
	}
	b := make([]byte, 0, 8*(2+FilterWords))
	b = binary.LittleEndian.AppendUint64(b, v.Exact)
	b = binary.LittleEndian.AppendUint64(b, v.Sound)
	for _, word := range v.Filter {
		b = binary.LittleEndian.AppendUint64(b, word)
	}
	return base64.RawStdEncoding.EncodeToString(b)
}

// Unpack decodes the result of [Value.Pack]. Other text gives the unknown value.
func Unpack(text string) (v Value) {
	b, err := base64.RawStdEncoding.DecodeString(text)
	if err != nil || len(b) != 8*(2+FilterWords) {
		return v
	}
	v.Exact, v.Sound = binary.LittleEndian.Uint64(b), binary.LittleEndian.Uint64(b[8:])
	for i := range v.Filter {
		v.Filter[i] = binary.LittleEndian.Uint64(b[8*(2+i):])
	}
	return v
}

package document

// Limits of one record.
const (
	// Limit (events): One Kafka record or request body, unless `limits.record` is lower. Reports of tag reads may be
	// larger.
	// Beyond (refusal): The record is rejected with `too_large`.
	MaxRecordBytes = 1 << 20
	// Limit (events): Levels of nesting in a record.
	// Beyond (refusal): The record is rejected with `too_deep`.
	MaxDepth = 32
	// Limit (events): Values in a record.
	// Beyond (refusal): The record is rejected with `too_many_values`.
	MaxValues = 1 << 18

	maxLargeValues = 4 * MaxValues // see Document.Large; it is half of MaxValues times wire.ReportFactor
)

// Reasons for which parsing fails. Package wire lists them with the other codes of dead letters.
const (
	CodeTooLarge             = "too_large"
	CodeInvalidUTF8          = "invalid_utf8"
	CodeMalformedJSON        = "malformed_json"
	CodeMalformedMessagePack = "malformed_msgpack"
	CodeTooDeep              = "too_deep"
	CodeTooManyValues        = "too_many_values"
)

// Document is a parsed value. Its zero value is ready for use, and it is used again for record after record.
//
// The simple form would be a tree of maps and lists, with an allocation for each value. Here all values
// are nodes in one list, in the order of the source, and each only points into the source:
//
//	{"a":[1,2],"b":3}
//
//	index  name  Kind    Size  Next
//	0            object  2     5
//	1      a     array   2     4
//	2            number  0     3
//	3            number  0     4
//	4      b     number  0     5
//
// So node 0 is the whole value, what a container holds begins right after it, and Next leads from a
// value to its sibling:
//
//	for i := container + 1; i < d.Nodes[container].Next; i = d.Nodes[i].Next
//
// Parsing only validates. A string is unescaped, a number converted and an object's members indexed
// when somebody asks for them. Indexes, nodes and texts are valid until the next parse, and Nodes mean
// nothing if Code is set.
type Document struct {
	// Large lifts the limit on the bytes of JSON, and raises that on its values. Readers' reports need that.
	Large bool
	// Source is the text that was parsed.
	Source []byte
	// Nodes are its values.
	Nodes   []Node
	buckets []uint32 // the hash tables of the objects that were searched: see indexMembers
	numbers []byte   // texts of the packed numbers that were read
	// Code says why parsing failed, and At at which byte.
	Code string
	At   int
}

// None is the index of a value that is not there.
const None = ^uint32(0)

// Kind is the JSON type of a node.
type Kind uint8

// The kinds of nodes.
const (
	KindObject Kind = iota
	KindArray
	KindString
	KindNumber
	KindTrue
	KindFalse
	KindNull
	KindOpaque // bytes or an extension of MessagePack: no field is read from it
)

// Node is one value of a document. Positions are offsets in the source.
type Node struct {
	nameFrom, nameTo uint32 // member name without quotes, in an object
	From, To         uint32 // the value; a string without its quotes
	Next             uint32 // index of the node after this one and all inside it
	Size             uint32 // number of values directly inside
	buckets          uint32 // where an object's hash table ends, 0 while it has none
	chain            uint32 // the member before it in its bucket, 0 for none
	Kind             Kind
	NameEscaped      bool // the name holds backslashes
	encoded          bool // the source is not the value's text, as with escapes and the numbers of MessagePack
	Read             bool // set by whoever has used the value: see IsAllRead
}

// Reset empties the document for a new source, and keeps its memory.
func (d *Document) Reset(src []byte) {
	d.Source, d.Nodes, d.numbers, d.Code, d.At = src, d.Nodes[:0], d.numbers[:0], "", 0
	d.buckets = d.buckets[:0]
}

// Release drops the source, and wipes what was taken from it: a number may identify a person.
func (d *Document) Release() {
	clear(d.numbers)
	d.Reset(nil)
}

// IsOversized reports whether a huge record has left more memory behind than is worth keeping.
func (d *Document) IsOversized() bool { return cap(d.Nodes) > 1<<14 || cap(d.numbers) > 1<<16 }

// addNode adds an empty node, to be filled in place: copying one that was just written
// stalls the processor. It doubles the room, where append would add a quarter again and again.
func (d *Document) addNode() *Node {
	n := len(d.Nodes)
	if n == cap(d.Nodes) {
		d.Nodes = append(make([]Node, 0, max(2*n, 32)), d.Nodes...)
	}
	d.Nodes = d.Nodes[:n+1]
	d.Nodes[n] = Node{}
	return &d.Nodes[n]
}

// failAt records the first fault and returns -1, which every scanner passes on.
func (d *Document) failAt(code string, at int) int {
	d.Code, d.At = code, at
	return -1
}

// IsEmpty reports whether a value is null or "", which stand for one that is not there.
func (d *Document) IsEmpty(n *Node) bool {
	return n.Kind == KindNull || n.Kind == KindString && n.From == n.To
}

// ValueText is the value's text, a string without its quotes and escapes, a number
// as JSON writes it.
func (d *Document) ValueText(n *Node) []byte {
	b := d.Source[n.From:n.To]
	switch {
	case !n.encoded:
		return b
	case n.Kind == KindString:
		return AppendUnescaped(nil, b)
	}
	from := len(d.numbers)
	d.numbers = appendPacked(d.numbers, b)
	return d.numbers[from:]
}

// SourceOf returns a JSON value as it was written.
func (d *Document) SourceOf(i uint32) []byte {
	n := &d.Nodes[i]
	if n.Kind == KindString {
		return d.Source[n.From-1 : n.To+1]
	}
	return d.Source[n.From:n.To]
}

// IsAllRead reports whether every value inside an object is marked as read. It is all that an event
// without unknown fields pays.
func (d *Document) IsAllRead(object uint32) bool {
	nodes := d.Nodes[object+1 : d.Nodes[object].Next]
	for i := range nodes {
		if n := &nodes[i]; !n.Read && !d.IsEmpty(n) {
			return false
		}
	}
	return true
}

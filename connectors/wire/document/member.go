package document

// FindMember returns an object's member by name, and whether it occurs twice. Null and "" count as
// absent.
func (d *Document) FindMember(object uint32, name string) (member uint32, twice bool) {
	o := &d.Nodes[object]
	if o.Size == 0 {
		return None, false
	}
	if o.buckets == 0 {
		d.indexMembers(object)
	}
	member = None
	for i := d.buckets[bucketOf(o, name)]; i != 0; i = d.Nodes[i].chain {
		n := &d.Nodes[i]
		if n.NameEscaped && d.HasName(n, name) || !n.NameEscaped && string(d.Source[n.nameFrom:n.nameTo]) == name {
			member, twice = i, member != None // the chain ends with the first
		}
	}
	if member == None || !twice && d.IsEmpty(&d.Nodes[member]) {
		return None, false
	}
	return member, twice
}

// HasMember reports whether an object has a member that is not empty.
func (d *Document) HasMember(object uint32, name string) bool {
	i, _ := d.FindMember(object, name)
	return i != None
}

// HasTrue reports whether a node is an object with a member that is true.
func (d *Document) HasTrue(object uint32, name string) bool {
	i, _ := d.FindMember(object, name)
	return i != None && d.Nodes[i].Kind == KindTrue
}

// indexMembers makes an object's hash table.
//
// An event's type asks for each of its fields by name, and most are absent. Scanning the members for each
// would take fields × members comparisons, and a map would allocate. So the tables of all objects lie one
// after another in d.buckets, and an object notes where its own ends. A bucket holds the index of its last
// member, and each member's chain that of the one before. Node 0 is nobody's member, so 0 ends a chain.
//
// The hash is weak because it must be cheap. Names that are chosen to collide cost a lookup no more than
// the scan would.
func (d *Document) indexMembers(object uint32) {
	nodes, o := d.Nodes, &d.Nodes[object]
	d.buckets = append(d.buckets, make([]uint32, bucketCount(o))...)
	o.buckets = uint32(len(d.buckets))
	var short [MaxEscapedName]byte
	for i := object + 1; i < o.Next; i = nodes[i].Next {
		n := &nodes[i]
		name := d.Source[n.nameFrom:n.nameTo]
		if n.NameEscaped && len(name) <= len(short) {
			name = AppendUnescaped(short[:0], name)
		}
		head := &d.buckets[bucketOf(o, name)]
		n.chain, *head = *head, i
	}
}

// bucketCount is a power of two that is at least twice the members, up to 64. Every lookup computes it, and counting
// the bits of the size takes some processors as long as the rest of the lookup.
func bucketCount(object *Node) uint32 {
	if object.Size <= 8 {
		return 16
	}
	return 64
}

func bucketOf[T string | []byte](object *Node, name T) uint32 {
	hash := uint32(len(name))
	if hash > 0 {
		hash += 3*uint32(name[0]) + 7*uint32(name[hash-1])
	}
	return object.buckets - 1 - hash&(bucketCount(object)-1)
}

// MaxEscapedName bounds the bytes of a name with escapes that may be a field's.
const MaxEscapedName = 128

// RawName returns a member's name as it was written, without its quotes.
func (d *Document) RawName(n *Node) []byte { return d.Source[n.nameFrom:n.nameTo] }

// HasName reports whether a member has a name, however that is escaped.
func (d *Document) HasName(n *Node, name string) bool {
	text := d.Source[n.nameFrom:n.nameTo]
	if n.NameEscaped {
		var short [MaxEscapedName]byte
		return len(text) <= len(short) && string(AppendUnescaped(short[:0], text)) == name
	}
	return string(text) == name
}

// AppendName returns a member's name, in b if it has escapes. One too long for a field stays as it is.
func (d *Document) AppendName(b []byte, n *Node) []byte {
	name := d.Source[n.nameFrom:n.nameTo]
	if n.NameEscaped && len(name) <= MaxEscapedName {
		return AppendUnescaped(b, name)
	}
	return name
}

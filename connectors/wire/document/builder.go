package document

// Builder writes JSON, for the translation of another format. It places commas and quotes, and checks nothing:
// the result is parsed like any record. A value without a name is an item of the current list.
type Builder struct {
	// Text is what has been written. It may be set to an empty slice with room.
	Text []byte
}

// BeginObject begins an object, a member of the current one if it has a name.
func (b *Builder) BeginObject(name string) {
	b.writeName(name)
	b.Text = append(b.Text, '{')
}

// BeginList begins a list.
func (b *Builder) BeginList(name string) {
	b.writeName(name)
	b.Text = append(b.Text, '[')
}

// EndContainer ends an object or a list with its bracket.
func (b *Builder) EndContainer(bracket byte) { b.Text = append(b.Text, bracket) }

// writeName puts a comma where one is needed, and the member's name.
func (b *Builder) writeName(name string) {
	if n := len(b.Text); n > 0 && b.Text[n-1] != '{' && b.Text[n-1] != '[' {
		b.Text = append(b.Text, ',')
	}
	if name != "" {
		b.Text = append(AppendQuoted(b.Text, name), ':')
	}
}

// AddString adds a string, unless it is empty.
func (b *Builder) AddString(name, value string) {
	if value != "" {
		b.writeName(name)
		b.Text = AppendQuoted(b.Text, value)
	}
}

// AddNumber adds digits unquoted, unless they are empty.
func (b *Builder) AddNumber(name, digits string) {
	if digits != "" {
		b.writeName(name)
		b.Text = append(b.Text, digits...)
	}
}

// CopyText adds a string that may come as a number, such as an SKU. Other values become false, to
// be rejected for their type.
func (b *Builder) CopyText(name string, v Loose) {
	if text := v.AsText(); text != "" {
		b.AddString(name, text)
	} else if v.IsPresent() {
		b.AddNumber(name, "false")
	}
}

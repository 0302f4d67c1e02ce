package mapping

import (
	"fmt"
	"slices"

	"anabranch.dev/connectors/wire"
)

// group says which rows of a table are one record.
type group struct {
	when       condition
	by, within []getter
}

func (c *compiler) compileGroups(at string, spec any) (groups []group) {
	for i, item := range asList(spec) {
		one, isLong := item.(object)
		if !isLong || one["from"] != nil {
			return []group{{by: []getter{c.compileValue(at, spec, nameTarget)}}}
		}
		at := fmt.Sprintf("%s[%d]", at, i)
		c.checkKeys(at, one, "when", "by", "within", "day")
		g := group{when: c.compileCondition(at+".when", one["when"])}
		for _, value := range asList(one["by"]) {
			g.by = append(g.by, c.compileValue(at+".by", value, nameTarget))
		}
		for _, value := range asList(one["within"]) {
			g.within = append(g.within, c.compileValue(at+".within", value, nameTarget))
		}
		if one["day"] != nil {
			g.within = append(g.within, c.compileOptional(at+".day", one["day"], newTarget("day", wire.Text)))
		}
		if g.by == nil {
			c.addFault(at, `"by" is missing, as in {by: $.receipt, within: $.store}`)
		}
		groups = append(groups, g)
	}
	return groups
}

func asList(spec any) []any {
	if list, isList := spec.([]any); isList || spec == nil {
		return list
	}
	return []any{spec}
}

// GroupKey is what the rows of one record have in common.
type GroupKey struct {
	Number []byte   // empty if the row has none
	Within []string // the scope in which the number is unique; a part that the row lacks is empty
}

// FindGroupKey fills in the key of the table's present record, which is one row. It reports whether that is grouped at all.
func (m *FileMapper) FindGroupKey(key *GroupKey) bool {
	m.tx.endRecord()
	i := slices.IndexFunc(m.groups, func(g group) bool { return g.when.holds(m.tx) })
	if i < 0 {
		return false
	}
	g := &m.groups[i]
	key.Number, key.Within = append(key.Number[:0], byte(i)), key.Within[:0]
	for _, get := range g.by {
		key.Number = append(append(key.Number, get(m.tx).Bytes()...), 0)
	}
	if len(key.Number) == 1+len(g.by) {
		key.Number = key.Number[:0]
	}
	for _, get := range g.within {
		key.Within = append(key.Within, string(get(m.tx).Bytes()))
	}
	return true
}

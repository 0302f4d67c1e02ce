package importfile

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"

	"anabranch.dev/internal/lib/textfile"
)

// renameColumns returns the headers with the names that --column gives them.
func renameColumns(headers []string, columns map[string]string) []string {
	names, from := slices.Clone(headers), slices.Sorted(maps.Keys(columns))
	for i, header := range headers {
		if at := findName(from, header); at >= 0 {
			names[i] = columns[from[at]]
		}
	}
	return names
}

// numberRepeats makes names distinct: a second "email" becomes "email 2".
func numberRepeats(names []string) []string {
	distinct, seen := slices.Clone(names), map[string]int{}
	for i, name := range names {
		seen[name]++
		if seen[name] > 1 {
			distinct[i] = fmt.Sprintf("%s %d", name, seen[name])
		}
	}
	return distinct
}

// unpivot turns a table that has columns for each location or item into one that has a row for each.
type unpivot struct {
	Columns string // a pattern with the group key, and perhaps name
	Except  []string
	pattern *regexp.Regexp
}

func (u *unpivot) compile() (err error) {
	if u == nil {
		return nil
	}
	if u.pattern, err = regexp.Compile(u.Columns); err != nil {
		return fmt.Errorf("unpivot.columns: %w", err)
	}
	if u.pattern.SubexpIndex("key") < 0 {
		return errors.New("unpivot.columns: write a pattern such as ^Stock in (?P<key>.+)$")
	}
	return nil
}

// splitName returns an empty key for a column that stays as it is.
func (u *unpivot) splitName(column string) (key, name string) {
	if u == nil || findName(u.Except, column) >= 0 {
		return "", ""
	}
	groups := map[string]string{}
	for i, text := range u.pattern.FindStringSubmatch(column) {
		group := u.pattern.SubexpNames()[i]
		groups[group] = cmp.Or(groups[group], text)
	}
	return groups["key"], cmp.Or(groups["name"], "value")
}

// source yields the rows of a CSV file as a mapping sees them: renamed, unpivoted, and with NULL as an empty cell.
type source struct {
	path    string
	options textfile.Options
	headers []string // for messages
	names   []string // for the mapping

	// An unpivoted row has the file's cells, then its key, and then the cells of that key.
	width int
	keys  []pivotKey
}

type pivotKey struct {
	name     string
	from, to []int // columns
}

func (s *source) addPivots(u *unpivot) {
	s.width = len(s.names)
	added := []string{"key"}
	for column := range s.width {
		key, name := u.splitName(s.names[column])
		if key == "" {
			continue
		}
		if findName(added, name) < 0 {
			added = append(added, name)
		}
		i := slices.IndexFunc(s.keys, func(k pivotKey) bool { return k.name == key })
		if i < 0 {
			i, s.keys = len(s.keys), append(s.keys, pivotKey{name: key})
		}
		k := &s.keys[i]
		k.from, k.to = append(k.from, column), append(k.to, s.width+findName(added, name))
	}
	if s.keys == nil {
		return
	}
	for i, name := range s.names {
		if findName(added, name) >= 0 { // the new column hides it
			s.names[i] = ""
		}
	}
	s.names, s.headers = append(s.names, added...), append(s.headers, added...)
}

// findPivot returns the column to which the cells of another go, which is that one if it stays.
func (s *source) findPivot(column int) int {
	for _, k := range s.keys {
		if i := slices.Index(k.from, column); i >= 0 {
			return k.to[i]
		}
	}
	return column
}

// visitRows reads the file from its start, and returns the notes on it. The cells' slice is used again.
func (s *source) visitRows(visit func(t *textfile.Table, cells []string) error) (notes []string, err error) {
	t, err := textfile.OpenExport(s.path, s.options)
	if err != nil {
		return nil, err
	}
	defer t.Close()
	if !slices.Equal(t.Columns, s.headers[:s.width]) {
		return nil, fmt.Errorf("%s: the file changed while it was being read; run the import again", s.path)
	}
	cells := make([]string, len(s.names))
	for err == nil && t.Next() {
		for i, cell := range t.Cells() {
			if cell == "NULL" || cell == `\N` {
				cell = ""
			}
			cells[i] = cell
		}
		if s.keys == nil {
			err = visit(t, cells)
		}
		for i := 0; i < len(s.keys) && err == nil; i++ {
			if s.keys[i].fill(cells, s.width) {
				err = visit(t, cells)
			}
		}
	}
	return t.Notes(), cmp.Or(err, t.Err())
}

// fill reports whether the row has anything for the key.
func (k *pivotKey) fill(cells []string, width int) (isFilled bool) {
	clear(cells[width:])
	cells[width] = k.name
	for i, from := range k.from {
		cells[k.to[i]] = cells[from]
		isFilled = isFilled || cells[from] != ""
	}
	return isFilled
}

package importfile

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"anabranch.dev/connectors/mapping"
	"anabranch.dev/internal/lib/textfile"
	"anabranch.dev/operators/event"
)

// tablePlan says how a CSV file is read.
type tablePlan struct {
	source  *source
	survey  *survey
	mapping *Mapping // nil for the short form
	spec    object
}

func planTable(config *Config, f *file, findings *Findings) (*tablePlan, error) {
	shipped, err := listShipped()
	if err != nil {
		return nil, err
	}
	s := &source{path: f.Path, options: textfile.Options{Encoding: config.Encoding, IsColumn: config.knowColumns(shipped)}}
	t, err := textfile.OpenExport(s.path, s.options)
	if err != nil {
		return nil, err
	}
	s.headers, s.names = slices.Clone(t.Columns), renameColumns(t.Columns, config.Columns)
	if err := t.Close(); err != nil {
		return nil, err
	}
	p := &tablePlan{source: s, mapping: chooseMapping(config.Mappings, f.Kind, s.names)}
	switch known := chooseMapping(shipped, f.Kind, s.headers); {
	case known == nil, p.mapping != nil, config.IgnoresShipped, hasOwnNames(s.headers, f.Kind == Stock && config.Defaults["location"] != ""):
	case f.Kind == Products && findName(s.headers, "sku") >= 0 && findName(s.headers, "type") < 0: // shops' exports have a type
	case slices.Equal(s.names, s.headers):
		p.mapping = known
		findings.addNote("%s: recognised as %s, and read by the mapping %s; use --mapping none to disable this",
			f.Path, known.Title, known.Name)
	default:
		findings.addNote("%s: looks like %s; without --column, the mapping %s would read it", f.Path, known.Title, known.Name)
	}
	m := cmp.Or(p.mapping, new(Mapping))
	s.names = renameColumns(s.names, m.Column)
	s.addPivots(m.Unpivot)
	if p.survey, err = surveyTable(s, config.Shapes); err != nil {
		return nil, err
	}
	if p.mapping != nil {
		p.spec, err = p.mapping.copySpec()
	} else {
		p.spec, err = (&shortForm{config: config, kind: f.Kind, names: s.names, survey: p.survey}).writeMapping()
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", f.Path, err)
	}
	return p, nil
}

// hasOwnNames reports whether a header was written for Anabranch. Its further columns may be a shop's by chance.
func hasOwnNames(headers []string, isLocationSet bool) bool {
	has := func(names ...string) bool {
		return slices.ContainsFunc(names, func(name string) bool { return findName(headers, name) >= 0 })
	}
	isTypedProduct := has("type") && has("price", "brand", "category", "gtin") && !has("regular price", "published", "url handle")
	return isTypedProduct || has("sku") && has("quantity") && (isLocationSet || has("location", "pool", "time", "date"))
}

// knowColumns returns a test for the names that tell a header from a title.
func (c *Config) knowColumns(shipped []*Mapping) func(name string) bool {
	names := slices.AppendSeq(slices.Concat(event.IdentifierTypes, []string{"type", "time", "date", "unit_price"}), maps.Keys(c.Columns))
	for _, shape := range c.Shapes {
		if _, isImported := steps[shape.Type]; isImported {
			for _, f := range shape.Root.Members {
				names = append(names, f.Name)
			}
		}
	}
	for _, m := range slices.Concat(c.Mappings, shipped) {
		names = slices.AppendSeq(append(names, slices.Concat(m.Header...)...), maps.Keys(m.Column))
	}
	known := map[string]bool{}
	for _, name := range names {
		known[foldName(name)] = true
	}
	return func(name string) bool { return known[foldName(name)] }
}

// compileMapping gives a file the settings of its mapping, which is nil for the short form, and compiles the rules.
func (c *Config) compileMapping(f *file, m *Mapping, spec object, table mapping.Table) (*mapping.FileMapper, error) {
	m = cmp.Or(m, new(Mapping))
	f.Kind, f.assume, f.preview.Mapping = cmp.Or(f.Kind, m.Holds), overlay(m.Assume, c.Assume), m.Name
	if err := addDefaults(spec, overlay(m.Set, c.Defaults), c.Shapes); err != nil {
		return nil, err
	}
	mapper, err := mapping.NewFileMapper(spec, c.Shapes, table)
	if fault, ok := errors.AsType[*mapping.ConstantError](err); ok && slices.Contains(slices.Collect(maps.Values(c.Defaults)), fault.Text) {
		return nil, fmt.Errorf("--set: %q is not %s", fault.Text, fault.Want)
	} else if err != nil {
		return nil, fmt.Errorf("%s: %s: %w", f.Path, cmp.Or(m.Name, "the mapping that --print-mapping shows"), textfile.JoinErrorLines(err))
	}
	return mapper, nil
}

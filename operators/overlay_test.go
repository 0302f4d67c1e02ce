package operators

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/state"
)

// mapReader has one table.
type mapReader struct {
	Reader
	rows map[string]state.Visitable
}

func (m mapReader) Row(_ *state.Table, key string) state.Visitable { return m.rows[key] }
func (mapReader) LogTime() state.Time                              { return 0 }
func (m mapReader) CountRows(*state.Table) int                     { return len(m.rows) }

func (m mapReader) ScanRows(_ *state.Table, prefix, from string, fn func(string, state.Visitable) bool) {
	for _, key := range slices.Sorted(maps.Keys(m.rows)) {
		if strings.HasPrefix(key, prefix) && key >= from && !fn(key, m.rows[key]) {
			return
		}
	}
}

func TestOverlayReadsLikeAMap(t *testing.T) {
	for seed := range uint64(100) {
		random := rand.New(rand.NewPCG(seed, 0))
		pickKey := func() string { return fmt.Sprint(random.IntN(3), random.IntN(4)) }
		kept := map[string]state.Visitable{}
		for range seed % 9 {
			kept[pickKey()] = new(Field)
		}
		o, model := NewOverlay(mapReader{rows: kept}, 0), maps.Clone(kept)
		o.Savepoint()
		for range 30 {
			switch key := pickKey(); random.IntN(6) {
			case 0:
				o.Savepoint()
				kept = maps.Clone(model)
			case 1:
				o.Rollback()
				model = maps.Clone(kept)
			case 2:
				o.DeleteRow(nil, key)
				delete(model, key)
			default:
				model[key] = new(Field)
				o.SetRow(nil, key, model[key])
			}
			prefix, from, most := pickKey()[:random.IntN(2)], pickKey(), random.IntN(8)
			collect := func(rows *[]ListedRow) func(string, state.Visitable) bool {
				return func(key string, v state.Visitable) bool {
					*rows = append(*rows, ListedRow{Key: key, Value: v})
					return len(*rows) < most
				}
			}
			var got, want []ListedRow
			o.ScanRows(nil, prefix, from, collect(&got))
			mapReader{rows: model}.ScanRows(nil, prefix, from, collect(&want))
			if !slices.Equal(got, want) || o.CountRows(nil) != len(model) || o.HasRows(nil) != (len(model) > 0) {
				t.Fatalf("seed %d: scan = %v of %d rows; want %v of %d", seed, got, o.CountRows(nil), want, len(model))
			}
		}
	}
}

package extsort

import (
	"cmp"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

func TestSorterEqualsStableSort(t *testing.T) {
	folder := t.TempDir()
	t.Setenv("TMPDIR", folder)
	for _, maxBytes := range []int{1, 300, 10_000, 1 << 20} {
		s, random := New(maxBytes), rand.New(rand.NewPCG(1, 2))
		var want [][2]string
		for i := range 2000 {
			record := [2]string{strings.Repeat(strconv.Itoa(random.IntN(30)), random.IntN(3)), strings.Repeat(strconv.Itoa(i), random.IntN(4))}
			s.Add([]byte(record[0]), []byte(record[1]))
			want = append(want, record)
			if len(s.spans) > 1 && len(s.data) > maxBytes {
				t.Fatalf("a sorter of %d bytes holds %d", maxBytes, len(s.data))
			}
		}
		slices.SortStableFunc(want, func(a, b [2]string) int { return cmp.Compare(a[0], b[0]) })
		for range 2 {
			var got [][2]string
			err := s.Visit(func(key, value []byte) error {
				got = append(got, [2]string{string(key), string(value)})
				return nil
			})
			if err != nil || !slices.Equal(got, want) {
				t.Errorf("Visit with %d bytes = %d records, %v; want the %d in order", maxBytes, len(got), err, len(want))
			}
		}
		if left, err := os.ReadDir(folder); err != nil || len(left) > 0 {
			t.Errorf("a kill would leave %v, %v; want no file", left, err)
		}
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	}
}

func TestSorterReportsLostRecords(t *testing.T) {
	t.Setenv("TMPDIR", filepath.Join(t.TempDir(), "missing"))
	s := New(1)
	s.Add([]byte("a"), nil)
	s.Add([]byte("b"), nil)
	if err := s.Visit(func(_, _ []byte) error { return nil }); err == nil || !strings.Contains(err.Error(), "TMPDIR") {
		t.Errorf("Visit = %v; want an error that names TMPDIR", err)
	}
}

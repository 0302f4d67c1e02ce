package orderrow

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/internal/lib/feature"
)

func TestDecisionClearsTheAttempt(t *testing.T) {
	for _, a := range []Attempt{
		{Preferred: "shop", Now: 5},
		{Purpose: ToReconsider, MayPostpone: true},
		{Purpose: ToMove, Move: &Move{To: "shop"}, Readmits: true},
	} {
		for _, kept := range []*Extras{nil, {Store: "shop"}} {
			h := Head{Extras: kept}
			h.SetAttempt(a)
			h.BeginAttempt(1)
			h.BecomeHolding()
			h.Pending, h.Refused = 2, 1
			stored := h // shares the extras, as a row does
			h.BecomeDecided(feature.Newest)
			if want := (Head{Phase: Decided, Attempt: 1, Extras: kept}); !reflect.DeepEqual(h, want) {
				t.Errorf("after %+v, the head is %+v with %+v; want %+v", a, h, h.Extras, want)
			}
			if got := stored.ReadAttempt(); got != a {
				t.Errorf("ReadAttempt() = %+v; want %+v", got, a)
			}
		}
	}
}

func TestPlainAttemptAllocatesNothing(t *testing.T) {
	h := new(Head)
	allocations := testing.AllocsPerRun(1, func() {
		h.SetAttempt(Attempt{})
		h.BeginAttempt(1)
		h.BecomeMeasuring(1)
		h.BecomeHolding()
		h.BecomeDecided(feature.Newest)
	})
	if allocations > 0 {
		t.Errorf("%v allocations; want none", allocations)
	}
}

func TestOneFileAssignsPhases(t *testing.T) {
	var files []string
	err := filepath.WalkDir("..", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go") {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		for node := range ast.Preorder(file) {
			if s, ok := node.(*ast.AssignStmt); ok && slices.ContainsFunc(s.Lhs, isPhaseField) {
				files = append(files, filepath.ToSlash(path))
			}
		}
		return nil
	})
	if files = slices.Compact(files); err != nil || !slices.Equal(files, []string{"../orderrow/phase.go"}) {
		t.Errorf("files that assign a phase = %v, %v; want only phase.go", files, err)
	}
}

func isPhaseField(e ast.Expr) bool {
	field, ok := e.(*ast.SelectorExpr)
	return ok && field.Sel.Name == "Phase"
}

func TestDelayAllocatesNothingAndIsNotShared(t *testing.T) {
	allocations := testing.AllocsPerRun(10, func() {
		var h Head
		h.MarkDelayed()
		if h.BecomeDecided(feature.ShortHeads); h.Extras != nil {
			t.Errorf("extras after the decision = %+v; want none", h.Extras)
		}
	})
	if allocations != 0 {
		t.Errorf("%g allocations for a delayed order; want 0", allocations)
	}

	var edited, other Head
	edited.MarkDelayed()
	other.MarkDelayed()
	edited.EditExtras().Store = "shop"
	edited.BecomeDecided(feature.ShortHeads)
	if *edited.Extras != (Extras{Store: "shop"}) || *other.Extras != (Extras{IsDelayed: true}) {
		t.Errorf("extras = %+v and %+v; want only the store, and only the delay", edited.Extras, other.Extras)
	}
}

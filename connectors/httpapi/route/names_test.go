package route

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"reflect"
	"testing"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"
)

func TestFindMentions(t *testing.T) {
	doc := `{"sku":"b\"\u003c","note":"\"sku\":\"no\"","lines":[{"sku":"a","viewed":2},{"sku":""},{"sku":"a"}],"facts":{"tried":["c","d"]},` +
		`"served_by":["x\\","y"],"from":7,"locations":[{"location":"z","staff":"lin"}],"accounts":["sales","staff:mei","location:w"]}`
	want := Mentions{SKUs: []string{`b"<`, "a", "a", "c", "d"}, Locations: []string{`x\`, "y", "z", "w"}, Staff: []string{"lin", "mei"}}
	if got := findMentions([]byte(doc)); !reflect.DeepEqual(got, want) {
		t.Errorf("findMentions(%s) = %q; want %q", doc, got, want)
	}
}

func TestAnswerSaysWhyItsNamesAreMissing(t *testing.T) {
	w := httptest.NewRecorder()
	names := &Names{Read: func(context.Context, Mentions) (NamedProducts, DisplayNames, error) {
		return NamedProducts{}, DisplayNames{}, errors.New("no replica")
	}}
	c := &namingContext{humago.NewContext(new(huma.Operation), httptest.NewRequest(http.MethodGet, "/", nil), w), names, nameKinds{true, true}}
	c.SetStatus(http.StatusOK)
	_, err := c.BodyWriter().Write([]byte(`{"sku":"a","staff":"lin"}`))
	if want := `{"sku":"a","staff":"lin","products_error":"no replica","names_error":"no replica"}`; err != nil || w.Body.String() != want {
		t.Errorf("the answer is %s, %v; want %s", w.Body, err, want)
	}
}

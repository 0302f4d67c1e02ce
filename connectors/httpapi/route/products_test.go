package route

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"
)

func TestFindSKUs(t *testing.T) {
	doc := `{"sku":"b\"\u003c","note":"\"sku\":\"no\"","lines":[{"sku":"a","viewed":2},{"sku":""},{"sku":"a"}],"facts":{"tried":["c","d"]}}`
	if got, want := findSKUs([]byte(doc)), []string{"a", `b"<`, "c", "d"}; !slices.Equal(got, want) {
		t.Errorf("findSKUs(%s) = %q; want %q", doc, got, want)
	}
}

func TestAnswerSaysWhyItsNamesAreMissing(t *testing.T) {
	w := httptest.NewRecorder()
	names := &ProductNames{Read: func(context.Context, []string) (map[string]ProductName, error) { return nil, errors.New("no replica") }}
	c := &productContext{humago.NewContext(new(huma.Operation), httptest.NewRequest(http.MethodGet, "/", nil), w), names}
	c.SetStatus(http.StatusOK)
	_, err := c.BodyWriter().Write([]byte(`{"sku":"a"}`))
	if want := `{"sku":"a","products_error":"no replica"}`; err != nil || w.Body.String() != want {
		t.Errorf("the answer is %s, %v; want %s", w.Body, err, want)
	}
}

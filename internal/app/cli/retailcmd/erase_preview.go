package retailcmd

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/retailapi"
	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
)

// previewErasure prints what an erasure would do. It fails if the erasure would.
func previewErasure(ctx context.Context, c *api.Client, out *ui.Output, body any) error {
	preview, doc, err := api.Call[retailapi.ErasurePreview](ctx, c, api.Post(body, "erasure-previews"))
	if api.ProblemCode(err) == problem.CodeUnknownPath {
		return fmt.Errorf("%s: the node does not support --dry-run, and nothing was erased; an older release erases "+
			"the customer of every identifier, so check each one with 'anabranch get customer'", c.LastAddr)
	}
	if err != nil {
		return err
	}
	if err := out.PrintDocument(doc, func(w *ui.Page) { renderErasurePreview(&preview, w) }); err != nil {
		return err
	}
	if preview.Refused {
		return errors.New("nobody would be erased; specify an identifier that only this person uses")
	}
	return nil
}

func renderErasurePreview(p *retailapi.ErasurePreview, w *ui.Page) {
	w.Println("dry run: " + ui.Plural(len(p.Customers), "customer") + " would be erased")
	erased := ui.NewTable("WOULD ERASE", "BOUGHT ON", "IDENTIFIERS")
	for _, c := range p.Customers {
		erased.AddRow(c.Customer, ui.Plural(c.Purchases, "day"), strings.Join(c.Identifiers, ", "))
	}
	left := ui.NewTable("WOULD LEAVE", "WHY")
	for _, l := range p.Left {
		left.AddRow(l.Identifier, l.Detail)
	}
	for _, u := range p.OtherUsers {
		left.AddRow(u.Customer, "another customer who gave "+u.Identifier+" too")
	}
	w.PrintFilledTables(erased, left)
}

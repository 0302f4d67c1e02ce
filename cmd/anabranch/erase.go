package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"
)

func newErase() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "erase TYPE:VALUE",
		Short: "Erase a person: all that is kept under any of his identifiers",
		Long: `What he did before is nobody's from then on, also if it comes late. It can't be
taken back. It waits until every replica has swept its files of him; that goes on if it
is interrupted. Kafka's topics, which others write and keep, and saved backups are not
touched: what stands there goes by their own retention.

What he does later does not count either, until he proves that he uses the identifier
together with another, or allows something: then he begins anew. That holds for an
identifier of which nothing was known, too.`,
		Example: "  anabranch erase phone:+8613800138000 --document DSR-17",
		Args:    cobra.ExactArgs(1),
	}
	var document, reason string
	cmd.Flags().StringVar(&document, "document", "", "the request's own number")
	cmd.Flags().StringVar(&reason, "reason", "", "why")
	noWait := cmd.Flags().Bool("no-wait", false, "don't wait for the files: they are swept within a day")
	c, out := addClient(cmd), addOutput(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		typ, value, err := identifierArgs(args[0])
		if err != nil {
			return err
		}
		if strings.EqualFold(typ, "customer") { // as a node reads types
			return usagef("a customer's id is no identifier; name one that he uses, such as phone:+8613800138000")
		}
		body, err := json.Marshal(map[string]any{"id": rand.Text(), "source": "anabranch-cli", "type": "subject.erased",
			"identifiers": []any{map[string]string{"type": typ, "value": value}}, "document": document, "reason": reason})
		if err != nil {
			return err
		}
		switch whyNobody(cmd.Context(), c, typ, value) {
		case "not_found":
			say(cmd.ErrOrStderr(), "nothing is known of %s:…; check type and spelling\n", typ)
		case "identifier_shared": // the node would take the request, and leave everything as it is
			return fmt.Errorf("not erased: so many persons use %s:… that it stands for none of them; name an identifier that is his own", typ)
		}
		if isKeyRotated(cmd.Context(), c) {
			say(cmd.ErrOrStderr(), "the pseudonym key was rotated, and links hold within one version of it: erase each other identifier of his too\n")
		}
		before, err := c.get(cmd.Context(), nil, "v1", "erasures")
		if err != nil {
			return err
		}
		answer, err := c.post(cmd.Context(), body, nil, "v1", "events")
		if err != nil {
			return err
		}
		if err := showErasure(cmd.OutOrStdout(), c, out, answer); err != nil || *noWait {
			return err
		}
		err = awaitSwept(cmd.Context(), cmd.ErrOrStderr(), c, before)
		if cmd.Context().Err() != nil {
			return fmt.Errorf("%s: no longer waited for: the person is erased, and the replicas go on sweeping their files by themselves; GET /v1/erasures says how far they are", c.at)
		}
		return err
	}
	return cmd
}

// whyNobody is the code that says why an identifier stands for nobody, "" if it stands for
// somebody. That it can't be found out keeps nobody from being erased.
func whyNobody(ctx context.Context, c *client, typ, value string) string {
	_, err := c.get(ctx, nil, "v1", "customers", typ, value)
	var p *problem
	if errors.As(err, &p) {
		return p.Code
	}
	return ""
}

// isKeyRotated says whether the pseudonym key has several versions. That it can't be found
// out keeps nobody from being erased.
func isKeyRotated(ctx context.Context, c *client) bool {
	answer, err := c.get(ctx, nil, "v1", "cluster")
	if err != nil {
		return false
	}
	status, err := decode[struct{ Fingerprint string }](c, answer)
	return err == nil && strings.Contains(status.Fingerprint, "+")
}

// showErasure says what came of the request to erase somebody.
func showErasure(w io.Writer, c *client, out *format, answer []byte) error {
	a, err := decode[struct{ Outcome, Code string }](c, answer)
	if err != nil {
		return err
	}
	if a.Outcome != "applied" {
		return fmt.Errorf("not erased: %s %s", a.Outcome, a.Code)
	}
	return out.show(w, answer, func(w io.Writer) error {
		_, err := fmt.Fprintln(w, "being erased, with all that is known to be the same person's")
		return err
	})
}

package retailcmd

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/httpapi/clusterapi"
	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/lib/wait"
)

// newErase submits a subject.erased event and waits until the replicas have swept their
// files. The cluster does the erasing.
func newErase() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "erase TYPE:VALUE",
		Short: "Erase everything stored about a person, under all their identifiers",
		Long: `Erasure cannot be undone. The person's earlier activity belongs to nobody from then
on, even if it arrives late. The command waits until every replica has removed the
data from its files; that continues if you interrupt it. Kafka's topics and saved
backups are not touched, and follow their own retention. So does an archive, but once
it has the erasure, no restore from it brings the person back.

Later activity is ignored too, until the person authenticates a link between the
identifier and another, or gives a consent; then they start afresh. This also holds
for an identifier that was unknown. See docs/operate/privacy.md.`,
		Example: "  anabranch erase phone:+8613800138000 --document DSR-17",
		Args:    cobra.ExactArgs(1),
	}
	var document, reason string
	cmd.Flags().StringVar(&document, "document", "", "reference number of the erasure request")
	cmd.Flags().StringVar(&reason, "reason", "", "reason for the erasure")
	noWait := cmd.Flags().Bool("no-wait", false, "do not wait for the files, which are swept within a day")
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, args []string) error {
		typ, value, err := parseIdentifier(args[0])
		if err != nil {
			return err
		}
		if strings.EqualFold(typ, "customer") { // nodes ignore the case of types
			return ui.Usagef("a customer's id is no identifier; name one that they use, such as phone:+8613800138000")
		}
		body := map[string]any{"id": rand.Text(), "source": "anabranch-cli", "type": "subject.erased",
			"identifiers": []any{map[string]string{"type": typ, "value": value}}, "document": document, "reason": reason}
		switch lookupProblemCode(cmd.Context(), c, typ, value) {
		case "not_found":
			ui.Printf(cmd.ErrOrStderr(), "nothing is known of %s:…; check type and spelling\n", typ)
		case "role_missing":
			ui.Printf(cmd.ErrOrStderr(), "without the role customers, a misspelt or shared %s:… goes unnoticed, and erases nobody\n", typ)
		case "identifier_shared": // the node would accept the request and erase nothing
			return fmt.Errorf("not erased: so many persons use %s:… that it stands for none of them; name an identifier that is theirs alone", typ)
		}
		if isKeyRotated(cmd.Context(), c) {
			ui.Printf(cmd.ErrOrStderr(), "the pseudonym key was rotated, and links hold within one version of it: erase each other identifier of theirs too\n")
		}
		before, _, err := api.Call[clusterapi.ErasuresBody](cmd.Context(), c, api.Get(nil, "erasures"))
		if err != nil {
			return err
		}
		if err := submitErasure(cmd.Context(), c, out, body); err != nil || *noWait {
			return err
		}
		err = awaitSweep(cmd.Context(), cmd.ErrOrStderr(), c, before)
		if cmd.Context().Err() != nil {
			return fmt.Errorf("%s: no longer waited for: the person is erased, and the replicas go on sweeping their files by themselves; GET /v1/erasures says how far they are", c.LastAddr)
		}
		return err
	})
}

// lookupProblemCode returns the code that says why an identifier belongs to no customer,
// or "". Other errors are ignored: they must not prevent an erasure.
func lookupProblemCode(ctx context.Context, c *api.Client, typ, value string) string {
	_, err := c.Send(ctx, api.Get(nil, "customers", typ, value))
	return api.ProblemCode(err)
}

// isKeyRotated reports whether the pseudonym key has several versions. An error counts
// as no: it must not prevent an erasure.
func isKeyRotated(ctx context.Context, c *api.Client) bool {
	status, _, err := api.Call[struct{ Fingerprint string }](ctx, c, api.Get(nil, "cluster"))
	return err == nil && strings.Contains(status.Fingerprint, "+")
}

func submitErasure(ctx context.Context, c *api.Client, out *ui.Output, body any) error {
	a, answer, err := api.Call[struct{ Outcome, Code string }](ctx, c, api.Post(body, "events"))
	if err != nil {
		return err
	}
	if a.Outcome != "applied" {
		return fmt.Errorf("not erased: %s %s", a.Outcome, a.Code)
	}
	return out.PrintDocument(answer, func(w *ui.Page) {
		w.Println("being erased, with all that is known to be the same person's")
	})
}

// awaitSweep asks all replicas to sweep their files and prints their progress, until each
// has finished an erasure newer than the one in before.
func awaitSweep(ctx context.Context, w io.Writer, c *api.Client, before clusterapi.ErasuresBody) error {
	last, printed := map[string]uint64{}, map[string]string{}
	for _, r := range before.Replicas {
		last[fmt.Sprintf("%s, group %d", r.Node, r.Group)] = r.Entry
	}
	for {
		now, _, err := api.Call[clusterapi.ErasuresBody](ctx, c, api.Post(nil, "erasures"))
		if err != nil {
			return err
		}
		done := now.Done
		for _, r := range now.Replicas {
			name, state := fmt.Sprintf("%s, group %d", r.Node, r.Group), r.State
			if r.Entry <= last[name] && r.State != "unknown" {
				done, state = false, "has not heard of it"
			}
			if r.Why != "" {
				state += ": " + r.Why
			}
			if printed[name] != state {
				printed[name] = state
				ui.Printf(w, "%s: %s\n", name, state)
			}
		}
		if done {
			return nil
		}
		if !wait.Sleep(ctx, time.Second) {
			return ctx.Err()
		}
	}
}

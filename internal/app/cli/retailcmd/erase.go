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
		Long: `Erasure cannot be undone. The person's earlier activity becomes anonymous, even if its
events arrive late. The command waits until every replica has removed the data from
disk. Removal continues if you interrupt the command.

Kafka topics, backups and the archive keep the data until their own retention ends.
Once the erasure is archived, no restore from that archive brings the person back.

The person's later activity is also ignored, even if the identifier was unknown.
A new profile starts when the person gives consent, or authenticates a link between the
erased identifier and another identifier. See docs/operate/privacy.md.`,
		Example: "  anabranch erase phone:+8613800138000 --document DSR-17",
		Args:    cobra.ExactArgs(1),
	}
	var document, reason string
	cmd.Flags().StringVar(&document, "document", "", "reference number of the erasure request")
	cmd.Flags().StringVar(&reason, "reason", "", "reason for the erasure")
	noWait := cmd.Flags().Bool("no-wait", false, "do not wait for removal from disk, which happens within a day")
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, args []string) error {
		typ, value, err := parseIdentifier(args[0])
		if err != nil {
			return err
		}
		if strings.EqualFold(typ, "customer") { // nodes ignore the case of types
			return ui.Usagef("cannot erase by customer id; specify one of the person's identifiers, " +
				"such as phone:+8613800138000")
		}
		body := map[string]any{"id": rand.Text(), "source": "anabranch-cli", "type": "subject.erased",
			"identifiers": []any{map[string]string{"type": typ, "value": value}}, "document": document, "reason": reason}
		switch lookupProblemCode(cmd.Context(), c, typ, value) {
		case "not_found":
			ui.Printf(cmd.ErrOrStderr(), "no customer has the identifier %s:…; check its type and spelling\n", typ)
		case "role_missing":
			ui.Printf(cmd.ErrOrStderr(),
				"cannot check %s:… without the role customers; a misspelt or shared identifier erases nobody\n", typ)
		case "identifier_shared": // the node would accept the request and erase nothing
			return fmt.Errorf("not erased: %s:… is shared by too many people to identify anyone; "+
				"specify an identifier that only this person uses", typ)
		}
		if isKeyRotated(cmd.Context(), c) {
			ui.Printf(cmd.ErrOrStderr(), "the pseudonym key was rotated, "+
				"and identifiers are linked only within one key version; "+
				"erase each of the person's other identifiers too\n")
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
			return fmt.Errorf("%s: stopped waiting: the person is erased, "+
				"and the replicas continue to remove the data from disk; GET /v1/erasures shows their progress", c.LastAddr)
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
		w.Println("being erased, with all data linked to the same person")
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
				done, state = false, "has not received the erasure yet"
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

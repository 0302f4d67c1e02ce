package retailcmd

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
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
		Use:   "erase TYPE:VALUE...",
		Short: "Erase everything stored about a person, under all their identifiers",
		Long: `Erasure cannot be undone. The person's earlier activity becomes anonymous, even if its
events arrive late. The command waits until every replica has removed the data from
disk. Removal continues if you interrupt the command.

Specify the identifiers of one person. An identifier that is shared, or that belongs to
another customer, is left and reported. The command fails if all identifiers are left.
Until an upgrade is finished, another customer's identifier may erase that customer too.
Check with --dry-run first.

Kafka topics, backups and the archive keep the data until their own retention ends.
Once the erasure is archived, no restore from that archive brings the person back.

The person's later activity is also ignored, even if the identifier was unknown.
A new profile starts when the person gives consent, or authenticates a link between the
erased identifier and another identifier. See docs/operate/privacy.md.`,
		Example: "  anabranch erase loyalty:17850 phone:+8613800138000 --dry-run\n" +
			"  anabranch erase phone:+8613800138000 --document DSR-17",
		Args: cobra.MinimumNArgs(1),
	}
	var document, reason string
	cmd.Flags().StringVar(&document, "document", "", "reference number of the erasure request")
	cmd.Flags().StringVar(&reason, "reason", "", "reason for the erasure")
	noWait := cmd.Flags().Bool("no-wait", false, "do not wait for removal from disk, which happens within a day")
	dryRun := cmd.Flags().Bool("dry-run", false, "show what would be erased and left, and change nothing")
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, args []string) error {
		ids, err := parseErasedIdentifiers(args)
		if err != nil {
			return err
		}
		body := map[string]any{"id": rand.Text(), "source": "anabranch-cli", "type": "subject.erased",
			"identifiers": ids, "document": document, "reason": reason}
		shared := checkIdentifiers(cmd.Context(), cmd.ErrOrStderr(), c, ids)
		if *dryRun {
			return previewErasure(cmd.Context(), c, out, body)
		}
		left := strings.Join(shared, "; ")
		if len(shared) == len(ids) { // an older node would accept the request and erase nothing
			return errors.New(left + "; specify an identifier that only this person uses")
		}
		before, _, err := api.Call[clusterapi.ErasuresBody](cmd.Context(), c, api.Get(nil, "erasures"))
		if err != nil {
			return err
		}
		if err := submitErasure(cmd.Context(), c, out, body, left); err != nil || *noWait {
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

type rawIdentifier struct {
	Type  string `json:"type"`
	Value string `json:"value"`
}

func parseErasedIdentifiers(args []string) (ids []rawIdentifier, err error) {
	for _, arg := range args {
		typ, value, err := parseIdentifier(arg)
		if err != nil {
			return nil, err
		}
		if strings.EqualFold(typ, "customer") { // nodes ignore the case of types
			return nil, ui.Usagef("cannot erase by customer id; specify one of the person's identifiers, " +
				"such as phone:+8613800138000")
		}
		ids = append(ids, rawIdentifier{typ, value})
	}
	return ids, nil
}

// checkIdentifiers warns if an erasure may miss the person. It returns a message for each shared identifier.
func checkIdentifiers(ctx context.Context, w io.Writer, c *api.Client, ids []rawIdentifier) (shared []string) {
	for _, id := range ids {
		switch lookupProblemCode(ctx, c, id.Type, id.Value) {
		case "not_found":
			ui.Printf(w, "no customer has the identifier %s:…; check its type and spelling\n", id.Type)
		case "role_missing":
			ui.Printf(w, "cannot check %s:… without the role customers; "+
				"a misspelt or shared identifier erases nobody\n", id.Type)
		case "identifier_shared":
			shared = append(shared, "not erased: "+id.Type+":… is shared by too many people to identify anyone")
		}
	}
	if isKeyRotated(ctx, c) {
		ui.Printf(w, "the pseudonym key was rotated, and identifiers are linked only within one key version; "+
			"erase each of the person's other identifiers too\n")
	}
	return shared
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

// submitErasure prints what the node says it has left. An older node says nothing, and then left is printed.
func submitErasure(ctx context.Context, c *api.Client, out *ui.Output, body any, left string) error {
	a, answer, err := api.Call[struct{ Outcome, Code, Detail string }](ctx, c, api.Post(body, "events"))
	if err != nil {
		return err
	}
	if a.Code == "nothing_erased" {
		return errors.New(a.Detail)
	}
	if a.Outcome != "applied" {
		return fmt.Errorf("not erased: %s %s", a.Outcome, a.Code)
	}
	return out.PrintDocument(answer, func(w *ui.Page) {
		w.Println("being erased, with all data linked to the same person")
		if note := cmp.Or(a.Detail, left); note != "" {
			w.Println(note)
		}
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

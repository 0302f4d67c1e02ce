package secretcmd

import (
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/app/cli/ui"
)

// NewKey groups the commands that write key files. They never overwrite a file
// and contact no node.
func NewKey() *cobra.Command {
	return ui.NewGroup("key", "Create or rotate the pseudonym key, or create an archive's key",
		"  anabranch key create people.key",
		newKeyCreate(), newKeyRotate(), newKeyCreateIdentity())
}

func newKeyCreate() *cobra.Command {
	return &cobra.Command{
		Use:   "create FILE",
		Short: "Create a pseudonym key",
		Long: `Writes a random key for hashing personal identifiers to a new file that only its owner
can read. Copy the file to every node, set privacy.pseudonym_key_file, and protect it
like a password. Without the key, identifiers cannot be matched to the stored data.`,
		Example: "  anabranch key create people.key",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			key, err := wire.CreateKey(args[0])
			if err != nil {
				return explainCreateError(args[0], err)
			}
			cmd.Printf("%s: a new key with the fingerprint %s\n", args[0], key.Fingerprint())
			return nil
		},
	}
}

func newKeyRotate() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "rotate FILE NEW_FILE",
		Short: "Add a new version to a pseudonym key",
		Long: `Copies the key in FILE to NEW_FILE and adds a version. The new version applies to events
whose time is at least --after from now. Before then, install NEW_FILE on every node and
do a rolling restart. A node that has started with NEW_FILE rejects the old file.

People start with empty profiles under the new key version. Lookups, erasures and
consent withdrawals still reach their data under the old version. Resend identity links,
consents, objections, erasures and staff devices so that they apply to new events; see
docs/operate/privacy.md.`,
		Example: "  anabranch key rotate people.key people-2.key --after 2h",
		Args:    cobra.ExactArgs(2),
	}
	after := cmd.Flags().Duration("after", 24*time.Hour,
		"delay until the new version takes effect; allow time to restart every node")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if *after < 0 {
			return ui.Usagef("--after %v is in the past", *after)
		}
		from := time.Now().Add(*after)
		key, err := wire.RotateKey(args[0], args[1], from)
		if err != nil {
			return explainCreateError(args[1], err)
		}
		cmd.Printf("%s: a key with the fingerprint %s; restart every node with it before %s\n", args[1], key.Fingerprint(), from.UTC().Format(time.RFC3339))
		cmd.Println("customers start with empty profiles at that time: resend identity links, consents, objections, " +
			"erasures and staff devices")
		return nil
	}
	return cmd
}

func explainCreateError(path string, err error) error {
	if errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("%s already exists; specify a new file", path)
	}
	return err
}

package secretcmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"anabranch.dev/engine/archive"
	"anabranch.dev/internal/lib/secretfile"
)

func newKeyCreateIdentity() *cobra.Command {
	return &cobra.Command{
		Use:   "create-identity FILE",
		Short: "Create the key that decrypts an archive",
		Long: `Writes a post-quantum identity of age to a new file that only its owner can read, and
prints its public key for archive.recipients. Keep the file off the nodes, and keep it
for good: without it, the archive can be neither verified nor restored.`,
		Example: "  anabranch key create-identity archive.identity",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			recipient, err := createIdentity(args[0])
			if err != nil {
				return explainCreateError(args[0], err)
			}
			cmd.PrintErrf("%s: a new identity; put this public key into archive.recipients:\n", args[0])
			cmd.Println(recipient)
			return nil
		},
	}
}

func createIdentity(path string) (recipient string, err error) {
	identity, recipient, err := archive.GenerateIdentity()
	if err != nil {
		return "", err
	}
	if err := secretfile.Create(path, fmt.Appendf(nil, "# public key: %s\n%s\n", recipient, identity)); err != nil {
		return "", err
	}
	return recipient, nil
}

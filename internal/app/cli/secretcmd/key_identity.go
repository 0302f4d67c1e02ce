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
		Long: `Writes a post-quantum private key (an age identity) to a new file that only its owner
can read, and prints the public key for archive.recipients. Store the file permanently,
but not on the nodes. Without it, the archive cannot be verified or restored.`,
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

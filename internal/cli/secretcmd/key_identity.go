package secretcmd

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/spf13/cobra"

	"anabranch.dev/engine/archive"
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
			if errors.Is(err, fs.ErrExist) {
				return fmt.Errorf("%s is there already; name a new file", args[0])
			}
			if err != nil {
				return err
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
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return "", err
	}
	_, err = fmt.Fprintf(file, "# public key: %s\n%s\n", recipient, identity)
	if err := errors.Join(err, file.Sync(), file.Close()); err != nil {
		return "", errors.Join(err, os.Remove(path))
	}
	return recipient, nil
}

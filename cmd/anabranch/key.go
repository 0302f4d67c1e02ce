package main

import (
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/wire"
)

func newKey() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "key",
		Short:   "Make or rotate the key that turns people into pseudonyms",
		Example: "  anabranch key create people.key",
	}
	cmd.AddCommand(newKeyCreate(), newKeyRotate())
	return cmd
}

func newKeyCreate() *cobra.Command {
	return &cobra.Command{
		Use:   "create FILE",
		Short: "Make a new pseudonym key",
		Long: `Writes a new random key to a new file that only its owner may read. Every node of a
cluster needs the same: copy it to each, name it as privacy.pseudonym_key_file, and keep
it like a password. Who loses it can't recognise the people in the state any more.`,
		Example: "  anabranch key create people.key",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			key, err := wire.CreateKey(args[0])
			if errors.Is(err, fs.ErrExist) {
				return fmt.Errorf("%s is there already; name a new file", args[0])
			}
			if err != nil {
				return err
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
		Long: `Writes the key of FILE to NEW_FILE with one more version, which makes the pseudonyms of
events whose time is --after from now or later. Until then, put NEW_FILE in the place of
the key on every node and restart them one by one. A node that has started with it
refuses the old file.

Persons begin anew under the new version. What is known of them stays under the old one,
where they are still found and erased and can withdraw consent. Links, consents,
objections, erasures and the devices of staff must be sent again to hold for new events:
docs/security.md has the steps.`,
		Example: "  anabranch key rotate people.key people-2.key --after 2h",
		Args:    cobra.ExactArgs(2),
	}
	after := cmd.Flags().Duration("after", day, "how long from now the new version begins: time enough to restart every node")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if *after < 0 {
			return usagef("--after %v is in the past", *after)
		}
		from := time.Now().Add(*after)
		key, err := wire.RotateKey(args[0], args[1], from)
		if errors.Is(err, fs.ErrExist) {
			return fmt.Errorf("%s is there already; name a new file", args[1])
		}
		if err != nil {
			return err
		}
		cmd.Printf("%s: a key with the fingerprint %s; restart every node with it before %s\n", args[1], key.Fingerprint(), from.UTC().Format(time.RFC3339))
		cmd.Println("persons begin anew then: send links, consents, objections, erasures and staff again")
		return nil
	}
	return cmd
}

package snapshotcmd

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/engine/backup"
	"anabranch.dev/internal/app/cli/ui"
)

// newSnapshotList checks saved snapshots. It only reads local files.
func newSnapshotList() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "list DIR...",
		Short: "List saved snapshots and check that they are intact",
		Long: `Each DIR is a snapshot or a directory of snapshots. The command verifies the manifest's
checksum, and every file's length and checksum. With --key-file it also verifies the
manifest's MAC. The exit code is 3 if a snapshot is corrupt.`,
		Example: "  anabranch snapshot list /backup",
		Args:    cobra.MinimumNArgs(1),
	}
	keyFile := cmd.Flags().String("key-file", "", "pseudonym key of the saved cluster, to check MACs")
	out := ui.AddOutputFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		list := []listedSnapshot{}
		for _, dir := range args {
			found, err := findSnapshots(dir)
			if err != nil {
				return err
			}
			list = append(list, found...)
		}
		if err := checkMACs(list, *keyFile); err != nil {
			return err
		}
		broken := 0
		for _, s := range list {
			if !s.Whole {
				broken++
			}
		}
		if err := out.PrintValue(list, func(w *ui.Page) { renderSnapshots(w, list) }); err != nil {
			return err
		}
		if broken > 0 {
			return ui.Findingsf("%s failed the integrity check", ui.Plural(broken, "snapshot"))
		}
		return nil
	}
	return cmd
}

// listedSnapshot is one row of the list.
type listedSnapshot struct {
	Dir      string           `json:"dir"`
	Whole    bool             `json:"whole"`
	MAC      string           `json:"mac,omitempty"` // none, unchecked, valid or wrong
	Faults   []string         `json:"faults,omitempty"`
	Manifest *backup.Manifest `json:"manifest,omitempty"`
}

// checkMACs sets the MAC field of each snapshot. keyFile may be "".
func checkMACs(list []listedSnapshot, keyFile string) (err error) {
	var key wire.Key
	if keyFile != "" {
		if key, err = wire.LoadKey(keyFile); err != nil {
			return err
		}
	}
	for i := range list {
		switch s, m := &list[i], list[i].Manifest; {
		case m == nil:
		case m.MAC == "":
			s.MAC = "none"
		case keyFile == "":
			s.MAC = "unchecked"
		default:
			s.MAC = "valid"
			if err := m.Authenticate(key.AsOf(m.Fingerprint).BackupKey(m.ID)); err != nil {
				s.MAC, s.Whole, s.Faults = "wrong", false, append(s.Faults, fmt.Sprintf("%s: %v", s.Dir, err))
			}
		}
	}
	return nil
}

// findSnapshots checks dir or, if it is not a snapshot, its subdirectories.
func findSnapshots(dir string) (list []listedSnapshot, err error) {
	s, err := checkSnapshot(dir)
	if err == nil {
		return []listedSnapshot{s}, nil
	}
	if !errors.Is(err, backup.ErrNoSnapshot) {
		return nil, err
	}
	entries, failed := os.ReadDir(dir)
	if failed != nil {
		return nil, failed
	}
	for _, e := range entries {
		if !e.IsDir() {
			continue
		}
		switch s, err := checkSnapshot(filepath.Join(dir, e.Name())); {
		case err == nil:
			list = append(list, s)
		case !errors.Is(err, backup.ErrNoSnapshot):
			return nil, err
		}
	}
	if len(list) == 0 {
		return nil, err
	}
	return list, nil
}

func checkSnapshot(dir string) (listedSnapshot, error) {
	s := listedSnapshot{Dir: dir}
	m, err := backup.ReadManifest(dir)
	if err == nil {
		s.Manifest = m
		err = backup.CheckFiles(dir, m)
	}
	switch {
	case err == nil:
		s.Whole = true
	case errors.Is(err, backup.ErrDamaged):
		s.Faults = strings.Split(err.Error(), "\n") // one line per joined error
	default:
		return s, err
	}
	return s, nil
}

func renderSnapshots(w *ui.Page, list []listedSnapshot) {
	t := ui.NewTable("FOLDER", "CLUSTER", ">INCARNATION", "TAKEN", ">GROUPS", ">FILES", ">SIZE", "WHOLE", "MAC")
	for _, s := range list {
		whole := "yes"
		if !s.Whole {
			whole = "no"
		}
		if m := s.Manifest; m != nil {
			t.AddRow(s.Dir, m.Cluster, m.Incarnation, m.Taken.Format(time.RFC3339), len(m.Groups), countFiles(m), ui.FormatBytes(m.Bytes()), whole, s.MAC)
		} else {
			t.AddRow(s.Dir, "", "", "", "", "", "", whole, "")
		}
	}
	w.PrintTable(t)
	for _, s := range list {
		for _, f := range s.Faults {
			w.Printf("%s\n", f)
		}
	}
}

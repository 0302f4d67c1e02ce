package archivecmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/engine/archive"
	"anabranch.dev/engine/archive/restore"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/app/cli/nodeconfig"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/lib/secretfile"
	"anabranch.dev/state"
)

// OrderFinder returns the order that an output record is about, or "". The topic is an alias.
type OrderFinder func(topic, recordType, key string) string

// NewArchive groups the commands that read an archive. findOrder may be nil, and so may
// toldWarnings, which says by type what it means that Kafka has a record and the restored state has not.
func NewArchive(b nodeconfig.Blueprint, findOrder OrderFinder, toldWarnings map[string]string) *cobra.Command {
	return ui.NewGroup("archive", "Inspect the archive, or restore a cluster to a point in time",
		`  anabranch archive list --config anabranch.yaml
  anabranch archive verify --config anabranch.yaml
  anabranch archive restore /backup/restored --config anabranch.yaml`,
		newList(b), newVerify(b), newRestore(b, findOrder, toldWarnings))
}

// Source is the archive that a command's flags name. Its other fields are set by openArchive.
type Source struct {
	blueprint    nodeconfig.Blueprint
	configFile   string
	identityFile string

	file    *nodeconfig.File
	key     wire.Key
	reader  *archive.Reader
	catalog *archive.Catalog
}

// AddSourceFlags gives a command the flags --config and --identity.
func AddSourceFlags(cmd *cobra.Command, b nodeconfig.Blueprint) *Source {
	s := &Source{blueprint: b}
	cmd.Flags().StringVar(&s.configFile, "config", "", "configuration file of any node, YAML (required)")
	cmd.Flags().StringVar(&s.identityFile, "identity", "", "age identity file (private keys) for an encrypted archive")
	return s
}

func (s *Source) openArchive(cmd *cobra.Command) (err error) {
	s.file, err = nodeconfig.Load(s.blueprint, s.configFile)
	if err != nil {
		return err
	}
	settings := s.file.Settings
	s.key, err = wire.LoadKey(cmp.Or(settings.Privacy.KeyFile, filepath.Join(settings.Node.Data, "pseudonym.key")))
	if err != nil {
		return fmt.Errorf("%w; set privacy.pseudonym_key_file to the archived cluster's key file", err)
	}
	cfg, err := s.file.OpenArchive(s.key)
	if err != nil {
		return err
	}
	cfg.Identities, err = s.readIdentities()
	if err != nil {
		return err
	}
	s.reader, err = archive.OpenReader(cmd.Context(), cfg)
	if err == nil {
		s.catalog, err = s.reader.ReadCatalog(cmd.Context())
	}
	if err != nil {
		return fmt.Errorf("%s: %w", settings.Archive.URL, err)
	}
	return nil
}

func (s *Source) readIdentities() (string, error) {
	if s.identityFile == "" {
		return "", nil
	}
	if err := secretfile.Check(s.identityFile); err != nil {
		return "", fmt.Errorf("--identity: %w", err)
	}
	text, err := os.ReadFile(s.identityFile)
	return string(text), err
}

// UseWorkspace opens the archive, and gives it a temporary folder while use runs.
func (s *Source) UseWorkspace(cmd *cobra.Command, use func(*restore.Workspace) error) error {
	if err := s.openArchive(cmd); err != nil {
		return addAdvice(err)
	}
	return s.useTemporaryWorkspace(cmd, func(w *restore.Workspace) error { return addAdvice(use(w)) })
}

func (s *Source) useTemporaryWorkspace(cmd *cobra.Command, use func(*restore.Workspace) error) (err error) {
	dir, err := os.MkdirTemp("", "anabranch-"+cmd.Name()+"-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	w, err := s.newWorkspace(dir, cmd.ErrOrStderr())
	if err != nil {
		return err
	}
	return use(w)
}

// newWorkspace prepares a replay in an empty folder. Progress and the engine's warnings go to errs.
func (s *Source) newWorkspace(dir string, errs io.Writer) (*restore.Workspace, error) {
	// Every version of the key opens the archive, but the state has pseudonyms of the newest.
	for _, r := range s.catalog.Ranges {
		if used := r.Snapshots[len(r.Snapshots)-1].Fingerprint; s.key.AsOf(used).Fingerprint() != used {
			return nil, fmt.Errorf("the pseudonym key was rotated, and the configured key file is missing version %s; "+
				"use the newest key file", used)
		}
	}
	log := slog.New(slog.NewTextHandler(errs, &slog.HandlerOptions{Level: slog.LevelWarn}))
	cfg, err := assembly.NodeConfig(s.file.NodeConfig(&assembly.DataDir{Path: dir, Key: s.key}, s.file.Settings.Node.HTTP, log))
	if err != nil {
		return nil, err
	}
	progress := ui.NewProgressPrinter(errs)
	return &restore.Workspace{Reader: s.reader, Catalog: s.catalog, Node: cfg, Dir: dir, Progress: progress}, nil
}

// addAdvice says what to do about a refusal, in the words of flags and settings.
func addAdvice(err error) error {
	var advice string
	switch {
	case errors.Is(err, context.Canceled):
		advice = "the command was interrupted, and has to be run again from the start"
	case errors.As(err, new(restore.SkippableError)):
		advice = "restore the archive object from a copy, or add --skip-damage to continue without its data"
	case errors.Is(err, archive.ErrNoIdentity), errors.Is(err, archive.ErrWrongIdentity):
		advice = "set --identity to a file with a private key for archive.recipients, " +
			"and the private keys of former recipients"
	case errors.Is(err, archive.ErrWrongKey):
		advice = "check privacy.pseudonym_key_file, and check that archive.url points to this cluster's archive"
	case errors.Is(err, restore.ErrNoLastSnapshot):
		advice = "restore the snapshot's manifest from a copy, or pass that end time as --to and check the warnings; " +
			"if the previous restore used --to and --without, use the same flags instead"
	case errors.Is(err, archive.ErrDamaged), errors.Is(err, archive.ErrMissing):
		advice = "restore the archive object from a copy, or see docs/operate/backup.md#restore-errors"
	default:
		return err
	}
	return fmt.Errorf("%w; %s", err, advice)
}

// ParseTime reads a flag's value. It takes no time without a zone, since a guess could be hours off.
func ParseTime(cmd *cobra.Command, flag string, otherwise state.Time) (state.Time, error) {
	given := cmd.Flags().Lookup(flag)
	if !given.Changed {
		return otherwise, nil
	}
	text := strings.NewReplacer(" UTC", "Z", " +", "+", " -", "-", " ", "T").Replace(given.Value.String())
	for _, clock := range []string{"15:04:05", "15:04"} {
		for _, zone := range []string{"Z07:00", "Z0700", "Z07"} {
			if t, err := time.Parse("2006-01-02T"+clock+zone, text); err == nil && t.Unix() > 0 {
				return state.TimeOf(t), nil
			}
		}
	}
	return 0, ui.Usagef("--%s is %q; want a time with its zone, such as 2026-11-23T09:41:00Z or 2026-11-23T17:41:00+08:00", flag, given.Value)
}

func formatTime(t time.Time) string { return t.Format("2006-01-02T15:04:05.000000Z07:00") }

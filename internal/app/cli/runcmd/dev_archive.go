package runcmd

import (
	"path/filepath"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors/objectstore/location"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/internal/app/cli/ui"
)

// archiveInData is the value of --archive without a URL.
const archiveInData = "DATA/archive"

func (f *devFlags) addArchiveFlag(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.archive, "archive", "",
		"enable archiving, to the data directory or to a `URL`: a directory or s3://BUCKET/PREFIX")
	cmd.Flags().Lookup("archive").NoOptDefVal = archiveInData
}

// checkArguments lets "--archive URL" pass, whose URL arrives as an argument because it is optional.
func (f *devFlags) checkArguments(cmd *cobra.Command, args []string) error {
	if f.archive == archiveInData && len(args) == 1 {
		return nil
	}
	return cobra.NoArgs(cmd, args)
}

func (f *devFlags) resolveArchive(args []string) error {
	if len(args) == 1 {
		f.archive = args[0]
	}
	if f.archive == "" {
		return nil
	}
	if err := (location.Config{URL: f.archive}).Validate(); err != nil {
		return ui.Usagef("--archive: %w", err)
	}
	return nil
}

// configureArchive returns nil without --archive.
func (d *devSystem) configureArchive() *assembly.ArchiveConfig {
	url := d.flags.archive
	switch url {
	case "":
		return nil
	case archiveInData:
		url = filepath.Join(d.dir.Path, "archive")
	}
	return &assembly.ArchiveConfig{Store: location.Config{URL: url}}
}

func (d *devSystem) printArchive() {
	cfg := d.configureArchive()
	if cfg == nil {
		return
	}
	note := ""
	if d.flags.data == "" {
		note = "  (its key is removed at the end; --data keeps it)"
	}
	ui.Printf(d.out, "  archive  %s%s\n", cfg.Store.URL, note)
}

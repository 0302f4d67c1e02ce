package main

import (
	"fmt"
	"path/filepath"
	"strings"
)

// A forward says where a subject of an old page is.
type forward struct{ subject, target string }

// forwards has the pages that released programs and packages name, such as "see docs/on-call.md, Gaps". Those
// programs are still running, so each of these paths stays as a short page. Where a message names a
// section, that is a subject here. TestReleasedPathsStillResolve reads the messages from the releases' sources.
var forwards = map[string][]forward{
	"existing-topics.md": {{"Existing topics", "guides/existing-topics.md"}},
	"going-live.md":      {{"Going live", "guides/going-live.md"}},
	"import.md":          {{"Importing", "guides/import.md"}, {"The columns", "reference/import-files.md"}},
	"install.md":         {{"Install", "start/install.md"}},
	"kafka.md":           {{"Kafka", "operate/kafka.md"}, {"Rights", "operate/kafka.md#rights"}},
	"mappings.md":        {{"Mappings", "reference/mappings.md"}, {"Try a mapping", "guides/existing-topics.md#try-a-mapping"}},
	"on-call.md": {
		{"A node is not ready", "operate/on-call.md#a-node-is-not-ready"},
		{"Catching up", "operate/on-call.md#catching-up"},
		{"Gaps", "operate/on-call.md#gaps"},
		{"The runbooks of alerts", "operate/runbooks.md"},
	},
	"operate/point-in-time.md": {{"Restore", "operate/backup.md#restore"}, {"Point-in-time recovery", "operate/backup.md#point-in-time-recovery"}},
	"operating.md": {
		{"Run a cluster", "operate/cluster.md"},
		{"Configuration", "reference/configuration.md"},
		{"A node is not ready", "operate/on-call.md#a-node-is-not-ready"},
		{"Gaps", "operate/on-call.md#gaps"},
		{"On call", "operate/runbooks.md"},
	},
	"policies.md":   {{"Change a policy", "guides/policies.md"}, {"The fields of all policies", "reference/policies.md"}},
	"regrouping.md": {{"Regrouping", "operate/regrouping.md"}},
	"security.md": {
		{"Tokens and TLS", "operate/security.md"},
		{"Change the pseudonym key", "operate/privacy.md#change-the-pseudonym-key"},
		{"Erase a person", "operate/privacy.md#erase-a-person"},
	},
}

// forwardedHeadings lists, for pages in forwards, the old headings whose anchors released programs print.
// Each stays a heading on the forwarding page, so that the anchor still resolves.
var forwardedHeadings = map[string][]forward{
	"operate/point-in-time.md": {{"Refusals", "operate/backup.md#restore-errors"}},
}

// renderForwards returns the forwarding pages by their path below docs. resolveLinks checks their targets.
func renderForwards() map[string]string {
	pages := map[string]string{}
	for name, list := range forwards {
		var page strings.Builder
		page.WriteString("# This page has moved\n\n")
		for _, f := range list {
			fmt.Fprintf(&page, "- [%s](/docs/%s)\n", f.subject, f.target)
		}
		page.WriteString("\nThe [index](/docs/README.md) lists all pages.\n")
		for _, f := range forwardedHeadings[name] {
			fmt.Fprintf(&page, "\n## %s\n\nSee [](/docs/%s).\n", f.subject, f.target)
		}
		pages[filepath.FromSlash(name)] = page.String()
	}
	return pages
}

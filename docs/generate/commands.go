package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"anabranch.dev/internal/app/cli"
	"anabranch.dev/internal/app/cli/retailcmd"
	"anabranch.dev/internal/app/cli/toolcmd"
)

const commandsIntro = `# Commands

This CLI reference has the same text as ~--help~. The help of [anabranch](#anabranch) itself lists the exit codes
and explains how to set flags through environment variables.

## Shared flags

Each command lists the shared flags that it accepts.
`

// minFlagSharers is how many commands must have the very same flag for it to be described only once.
const minFlagSharers = 8

// sharedFlags holds the flags that are described once, by name.
type sharedFlags map[string]cli.FlagHelp

func renderCommands(source) (map[string]string, error) {
	program := retailcmd.NewProgram("")
	program.Commands = append(program.Commands, toolcmd.NewCommands()...)
	page, err := formatCommands(program.DescribeCommands())
	return map[string]string{"commands.md": page}, err
}

func formatCommands(root cli.CommandHelp) (string, error) {
	commands := flattenCommands(root)
	shared := findSharedFlags(commands)
	var b strings.Builder
	b.WriteString(restoreBackticks(commandsIntro))
	b.WriteString(shared.formatTables(root))
	for _, c := range commands {
		if err := checkCommandHelp(c); err != nil {
			return "", err
		}
		b.WriteString(formatCommandHelp(c) + shared.formatFlags(c) + formatSubcommands(c))
	}
	return b.String(), nil
}

// flattenCommands lists each command before those below it.
func flattenCommands(c cli.CommandHelp) []cli.CommandHelp {
	all := []cli.CommandHelp{c}
	for _, child := range c.Commands {
		all = append(all, flattenCommands(child)...)
	}
	return all
}

// findSharedFlags returns the flags that enough commands have. If different flags have one name,
// only the first to reach minFlagSharers is shared.
func findSharedFlags(commands []cli.CommandHelp) sharedFlags {
	shared := sharedFlags{}
	counts := map[cli.FlagHelp]int{}
	for _, c := range commands {
		for _, f := range c.Flags {
			counts[f]++
			if _, taken := shared[f.Name]; !taken && counts[f] == minFlagSharers {
				shared[f.Name] = f
			}
		}
	}
	return shared
}

// formatTables sets apart the flags that only the commands below one command take, such as those of bench.
func (s sharedFlags) formatTables(root cli.CommandHelp) (text string) {
	byOwner := map[string][]cli.FlagHelp{}
	for _, name := range slices.Sorted(maps.Keys(s)) {
		owner := findFlagOwner(root, s[name])
		byOwner[owner] = append(byOwner[owner], s[name])
	}
	for _, owner := range slices.Sorted(maps.Keys(byOwner)) {
		if owner != root.Path {
			text += "\nThe subcommands of " + formatCodeWords(owner) + " also share these flags:\n"
		}
		text += "\n" + formatFlagTable(byOwner[owner])
	}
	return text
}

// findFlagOwner returns the path of the only child of root whose commands take a flag, or else that of root.
func findFlagOwner(root cli.CommandHelp, f cli.FlagHelp) string {
	var owners []string
	for _, child := range root.Commands {
		if slices.ContainsFunc(flattenCommands(child), func(c cli.CommandHelp) bool { return slices.Contains(c.Flags, f) }) {
			owners = append(owners, child.Path)
		}
	}
	if len(owners) == 1 {
		return owners[0]
	}
	return root.Path
}

func checkCommandHelp(c cli.CommandHelp) error {
	if c.Short == "" {
		return fmt.Errorf("command %s has no help", c.Path)
	}
	for _, f := range c.Flags {
		if f.Usage == "" {
			return fmt.Errorf("flag --%s of %s has no help", f.Name, c.Path)
		}
	}
	return nil
}

func formatCommandHelp(c cli.CommandHelp) string {
	heading := "##"
	if strings.Count(c.Path, " ") > 1 {
		heading = "###"
	}
	text := fmt.Sprintf("\n%s %s\n\n%s.\n", heading, c.Path, escapeHelpText(c.Short))
	if c.Usage != c.Path {
		text += "\nUsage: " + formatCodeWords(c.Usage) + "\n"
	}
	if len(c.Aliases) > 0 {
		text += "\nAlso called " + formatCodeWords(c.Aliases...) + ".\n"
	}
	if c.Long != "" { // it is laid out for a terminal, and may have columns
		text += "\n```text\n" + strings.TrimSpace(c.Long) + "\n```\n"
	}
	if c.Example != "" {
		text += "\n```sh" + strings.ReplaceAll("\n"+c.Example, "\n  ", "\n") + "\n```\n"
	}
	return text
}

func (s sharedFlags) formatFlags(c cli.CommandHelp) (text string) {
	var own []cli.FlagHelp
	var names []string
	for _, f := range c.Flags {
		if s[f.Name] == f {
			names = append(names, "--"+f.Name)
		} else {
			own = append(own, f)
		}
	}
	if len(own) > 0 {
		text += "\n" + formatFlagTable(own)
	}
	if len(names) > 0 {
		text += "\n[Shared flags](#shared-flags): " + formatCodeWords(names...) + ".\n"
	}
	return text
}

func formatFlagTable(flags []cli.FlagHelp) string {
	text := formatTableHead("Flag", "Default", "Meaning")
	for _, f := range flags {
		name := formatCodeWords(strings.TrimSpace("--" + f.Name + " " + f.Argument))
		if f.Shorthand != "" {
			name = formatCodeWords("-"+f.Shorthand) + ", " + name
		}
		text += formatTableRow(name, formatCodeWords(f.Default), escapeHelpText(f.Usage))
	}
	return text
}

func formatSubcommands(c cli.CommandHelp) string {
	if len(c.Commands) == 0 {
		return ""
	}
	var links []string
	table := formatTableHead("Command", "Purpose")
	for _, child := range c.Commands {
		link := formatSectionLink(strings.TrimPrefix(child.Path, c.Path+" "), child.Path)
		links = append(links, link)
		table += formatTableRow(link, escapeHelpText(child.Short))
	}
	if strings.Contains(c.Path, " ") { // the subcommands follow directly, each with its purpose
		return "\nSubcommands: " + strings.Join(links, ", ") + ".\n"
	}
	return "\n" + table
}

// escapeHelpText keeps Markdown from reading plain text as markup.
func escapeHelpText(text string) string {
	return strings.NewReplacer("\n", " ", `\`, `\\`, "*", `\*`, "<", `\<`).Replace(text)
}

package main

import (
	"fmt"
	"go/ast"
	"strconv"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/testing/process"
)

const featureLevelsIntro = `# Feature levels

This page lists each feature level, the first release that has it, and what it turns on.
[Upgrading](../operate/upgrading.md#feature-levels) explains levels, and how to activate a level. An upgraded
cluster goes straight from its level to that of the new build. The names of the features are those of the
constants in [feature.go](../../internal/lib/feature/feature.go).

`

// featureLevel is a group of constants whose comment begins with "Level N". The comment's further
// paragraphs sum the level up for users.
type featureLevel struct {
	number        int
	summary, rows string
}

func renderFeatureLevels(src source) (map[string]string, error) {
	file, err := readCommentedFile(src.root, "internal/lib/feature/feature.go")
	if err != nil {
		return nil, err
	}
	levels, err := readFeatureLevels(file)
	if err != nil {
		return nil, err
	}
	if len(levels) != feature.Newest-feature.First {
		return nil, fmt.Errorf("feature.go has %d groups of features for the levels %d to %d", len(levels), feature.First+1, feature.Newest)
	}
	page := featureLevelsIntro + formatTableHead("Level", "Release") + formatTableRow(strconv.Itoa(feature.First), findFirstRelease(feature.First))
	sections := ""
	for _, l := range levels {
		heading := fmt.Sprint("Level ", l.number)
		page += formatTableRow(formatSectionLink(strconv.Itoa(l.number), heading), findFirstRelease(l.number))
		sections += fmt.Sprintf("\n## %s\n\n%s\n%s%s", heading, l.summary, formatTableHead("Feature", "What it turns on"), l.rows)
	}
	return map[string]string{"feature-levels.md": page + sections}, nil
}

func readFeatureLevels(file commentedFile) (levels []featureLevel, err error) {
	for _, decl := range file.Decls {
		group, ok := decl.(*ast.GenDecl)
		if !ok || !strings.HasPrefix(group.Doc.Text(), "Level ") {
			continue
		}
		level, err := readFeatureLevel(group, feature.First+1+len(levels))
		if err != nil {
			return nil, err
		}
		levels = append(levels, level)
	}
	return levels, nil
}

func readFeatureLevel(group *ast.GenDecl, number int) (featureLevel, error) {
	level := featureLevel{number: number}
	for _, paragraph := range strings.Split(group.Doc.Text(), "\n\n")[1:] {
		level.summary += formatCommentText(paragraph) + "\n\n"
	}
	level.summary = strings.TrimSuffix(level.summary, "\n")
	for _, spec := range group.Specs {
		constant := spec.(*ast.ValueSpec)
		name := constant.Names[0].Name
		if value, ok := constant.Values[0].(*ast.BasicLit); !ok || value.Value != strconv.Itoa(number) {
			return level, fmt.Errorf("feature %s stands in the group of level %d, but has another value", name, number)
		}
		if constant.Comment == nil {
			return level, fmt.Errorf("feature %s has no comment on its line", name)
		}
		level.rows += formatTableRow(formatCodeWords(name), formatCommentText(constant.Comment.Text()))
	}
	return level, nil
}

func findFirstRelease(level int) string {
	for _, r := range process.Releases {
		if int(r.Level) >= level {
			return r.Version
		}
	}
	return "unreleased"
}

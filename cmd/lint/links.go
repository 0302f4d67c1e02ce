package main

import (
	"maps"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
)

// A program of one's own must not pay for retail. The tutorial's program stands for all of them.
const (
	tutorial       = "docs/example/cmd/depots"
	maxRetailLinks = 5
)

// An edit in one feature must not rebuild the tests of the others. Coupons stand for all features.
const (
	sampleFeature   = "operators/coupon"
	maxRebuiltTests = 25
)

// isRetail says whether a package is about retail. The package operators itself is the contract of any operator.
func isRetail(pkg string) bool {
	return pkg != "operators" && matches(pkg, []string{"operators/...", "topology/retail/...", "connectors/epcis/...", "connectors/report/..."})
}

// checkLinks checks what ends up in programs and test binaries, through any chain of imports.
func (c *checker) checkLinks() error {
	pkgs, err := packages.Load(&packages.Config{Dir: c.root, Tests: true, Mode: packages.NeedName | packages.NeedImports | packages.NeedDeps}, "./...")
	if err != nil {
		return err
	}
	var rebuilt []string
	for _, p := range pkgs {
		if p.ID == module+tutorial {
			c.checkTutorial(p)
		}
		if tested, isBinary := strings.CutSuffix(relativePath(p), ".test"); isBinary && slices.Contains(listLinked(p), sampleFeature) {
			rebuilt = append(rebuilt, tested)
		}
	}
	if len(rebuilt) > maxRebuiltTests {
		slices.Sort(rebuilt)
		c.faultf("%d test binaries link %s, the limit is %d: give a test only the features that it needs (%s)",
			len(rebuilt), sampleFeature, maxRebuiltTests, strings.Join(rebuilt, ", "))
	}
	return nil
}

func (c *checker) checkTutorial(p *packages.Package) {
	retail := slices.DeleteFunc(listLinked(p), func(pkg string) bool { return !isRetail(pkg) })
	if len(retail) > maxRetailLinks {
		c.faultf("%s links %d retail packages, the limit is %d: pass retail in as a feature (%s)",
			tutorial, len(retail), maxRetailLinks, strings.Join(retail, ", "))
	}
}

// listLinked returns the packages of this module that a program links, sorted.
func listLinked(program *packages.Package) []string {
	// A test binary may have a package twice: with its tests and without.
	linked := map[string]bool{}
	for p := range packages.Postorder([]*packages.Package{program}) {
		if strings.HasPrefix(p.PkgPath, module) {
			linked[relativePath(p)] = true
		}
	}
	return slices.Sorted(maps.Keys(linked))
}

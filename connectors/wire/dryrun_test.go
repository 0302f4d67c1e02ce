package wire

import (
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire/internal/wiretest"
)

func TestDryRunIsRefused(t *testing.T) {
	const refused = "!" + CodeDryRun
	for value, want := range map[string]string{
		wiretest.WithMembers(`"dry_run":true`, wiretest.Placed):                                                            refused + " dry_run",
		wiretest.WithMembers(`"dryRun":"All"`, wiretest.Placed):                                                            refused + " dryRun",
		wiretest.WithMembers(`"DRY-RUN":1`, wiretest.Placed):                                                               refused + " DRY-RUN",
		wiretest.WithMembers(`"validate\u005fonly":"yes"`, wiretest.Placed):                                                refused + " validate_only",
		wiretest.WithMembers(`"options":{"is_dry_run":true}`, wiretest.Placed):                                             refused + " is_dry_run",
		strings.Replace(wiretest.Placed, `"sku"`, `"dryrun":true,"sku"`, 1):                                                refused + " dryrun",
		wiretest.WithMembers(`"dry_run":false,"dryRun":"No","dryrun":0,"dry-run":null,"no_dry_run":true`, wiretest.Placed): "dry_run dryRun dryrun no_dry_run",
		cloudCount + `"dryrun":true,"data":{"sku":"a","location":"b","quantity":1}}`:                                       refused + " dryrun",
		`{"dry_run":true,"batch":[` + counted + `,` + counted + `]}`:                                                       refused + " dry_run",
		wiretest.SegmentCall(`"dryRun":true,"type":"track","event":"Cart Viewed"`):                                         refused + " dryRun",
		`{"dry_run":true,"reader":"r","tag_reads":[{"epc":"3034257BF7194E4000001A85","antennaPort":1}]}`:                   refused + " dry_run",
		`{"dry_run":true,"type":"EPCISDocument","epcisBody":{"eventList":[]}}`:                                             refused + " dry_run",
		wiretest.WithMembers(`"dry_run":true,"__deleted":true`, shirtRow):                                                  refused + " dry_run",
		`{"dry_run":true,"op":"d","before":` + shirtRow + `}`:                                                              refused + " dry_run",
	} {
		if got := listUnknown(t, connectors.RawRecord{Value: []byte(value)}); got != want {
			t.Errorf("Decode(%s) = %q; want %q", value, got, want)
		}
	}
	for header, want := range map[string]string{"X-Dry-Run:true": refused, "ce_dryrun:1": refused, "dry_run:": refused, "dry_run:false": "", "x-run:true": ""} {
		name, value, _ := strings.Cut(header, ":")
		if got := listUnknown(t, connectors.RawRecord{Value: []byte(wiretest.Placed), Headers: []connectors.Header{{Key: name, Value: []byte(value)}}}); got != want {
			t.Errorf("Decode with %s = %q; want %q", header, got, want)
		}
	}
}

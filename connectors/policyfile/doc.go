// Package policyfile reads and writes policies as people edit them: in a file, or in the console's editor. Both use
// this package, so both have the same rules.
//
// [Read] turns YAML or JSON into the JSON that the API takes, and remembers the line of each field. A value is read by
// the type of its field, not by its looks: in a text field, no, 007 and 08:00 are texts. A duration may have units, as
// in 14d. [Format] writes a policy so that Read returns the same policy.
//
// The package does not validate a policy. [File.Locate] finds the line for a fault that the decoder or the policy's
// operator has reported.
package policyfile

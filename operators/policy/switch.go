package policy

import (
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Switch is a feature that a policy can leave off. [Switches] lists them all.
type Switch struct {
	Name     string
	Policy   string
	Field    string // of the policy's section: true, or a list that is not empty, while the feature is on
	WhileOff string // what does not happen, as a clause
	IsOn     func(p *event.Policy) bool

	// Example is an argument of --declare, for a feature that needs more than a switch.
	Example string
	// Paths are the lookups and lists that have nothing new to show without the feature.
	Paths []string
	// Serves reports whether an event is sent for the feature's sake. It may be nil.
	Serves func(e state.Visitable) bool
}

// FindSwitch returns nil for an unknown name.
func FindSwitch(name string) *Switch {
	for i := range Switches {
		if Switches[i].Name == name {
			return &Switches[i]
		}
	}
	return nil
}

// IsOff looks at the policy in force. It is for queries: it may build a whole policy.
func (s *Switch) IsOff(r operators.Reader, policies operators.Broadcast[event.Policy]) bool {
	p := policies.Get(r, s.Policy)
	if p == nil {
		p = BuiltIn(r, s.Policy)
	}
	return !s.IsOn(p)
}

// Command returns the command that switches the feature on.
func (s *Switch) Command() string {
	command := "anabranch policy enable " + s.Name
	switch {
	case strings.Contains(s.Example, " "):
		return command + ` --declare "` + s.Example + `"`
	case s.Example != "":
		return command + " --declare " + s.Example
	}
	return command
}

// Explain says that the feature is off, what follows from that, and how to switch it on.
// A rejected contact transfer stores the text for [SwitchService], so other words need a feature level.
func (s *Switch) Explain() string {
	return "The feature " + s.Name + " is switched off: " + s.WhileOff + ". To switch it on, run: " + s.Command()
}

// OffAnswer names the [Switches] that are off. Any key gives it.
type OffAnswer struct {
	Names []string `v:"names"`
}

func (o *Operator) queryOff(r operators.Reader, _ *operators.NoQuestion) (*OffAnswer, error) {
	a := new(OffAnswer)
	for i := range Switches {
		if Switches[i].IsOff(r, o.InForce) {
			a.Names = append(a.Names, Switches[i].Name)
		}
	}
	return a, nil
}

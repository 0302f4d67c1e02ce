package retailcmd

import "anabranch.dev/operators/event"

// describeAuthor adds to the name that a sender gave who the sender was. It always does, and at the end, so that a
// name can't pose as a verified one.
func describeAuthor(author string, verified *event.VerifiedAuthor) string {
	switch {
	case verified != nil:
		return joinNonEmpty(author, " ", "(verified: "+verified.Kind+" "+verified.Name+")")
	case author != "":
		return author + " (not verified)"
	}
	return ""
}

package wire

import (
	"slices"
	"strings"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators/event"
)

// From feature.Subjects on, three kinds of value are revised: a UUID is in lower case, a phone number keeps its
// extension, and a stand-in is dropped. Every other value keeps the pseudonym that release 0.4.0 gave it.

// FollowLevel makes the decoder keep the pseudonyms of release 0.4.0 while nodes of that release may be running.
// readLevel returns the cluster's feature level. Call it before the first Decode.
func (d *Decoder) FollowLevel(readLevel func() int) { d.readLevel = readLevel }

// FollowFoundingLevel makes the decoder also reach the pseudonyms of release 0.4.0, if the cluster was founded below
// feature.Subjects. readLevel is called only once the cluster has that level. Call it before the first Decode.
func (d *Decoder) FollowFoundingLevel(readLevel func() int) { d.readFoundingLevel = readLevel }

// isUpgraded reports whether values are revised now, but may have been stored before they were.
func (r *reader) isUpgraded() bool {
	d := r.decoder
	if d.readFoundingLevel == nil || d.isNewCluster.Load() || !r.revisesIdentifiers() {
		return false
	}
	if d.readFoundingLevel() < feature.Subjects {
		return true
	}
	d.isNewCluster.Store(true)
	return false
}

// isNewCluster reports whether the cluster is known to have stored nothing under the pseudonyms of earlier releases.
func (r *reader) isNewCluster() bool {
	return r.decoder.readFoundingLevel != nil && r.revisesIdentifiers() && !r.isUpgraded()
}

// revisesIdentifiers is not asked for the usual value, which no revision concerns.
func (r *reader) revisesIdentifiers() bool {
	d := r.decoder
	if r.keepsFormer || !d.canLink() {
		return false
	}
	if !d.hasSubjects.Load() && (d.readLevel == nil || d.readLevel() >= feature.Subjects) {
		d.hasSubjects.Store(true)
	}
	return d.hasSubjects.Load()
}

// reviseIdentifier returns the normalised form of a UUID with capitals, or of a phone number with an extension.
// For any other value it returns "".
func reviseIdentifier(typ, typed, region string) string {
	switch typ {
	case "email":
	case "phone":
		if number, extension := splitExtension(typed, region); extension != "" {
			return normaliseIdentifier(typ, respellContact(typ, number, region), region) + extensionMark + extension
		}
	default:
		if prefix, uuid, hasCapitals := splitUUID(typed); hasCapitals {
			return normaliseIdentifier(typ, prefix+strings.ToLower(uuid), region)
		}
	}
	return ""
}

// The lengths of a UUID with and without hyphens.
const (
	uuidBytes  = 36
	uuidDigits = 32
)

// splitUUID finds a UUID, in braces or not, that is the whole value or follows a colon, as in a brand's account.
// Without hyphens it needs the version and variant of RFC 9562, which most hashes and tokens of that length lack.
func splitUUID(value string) (prefix, uuid string, hasCapitals bool) {
	if len(value) < uuidDigits {
		return "", "", false
	}
	value = strings.TrimSpace(value)
	inner, size := strings.TrimSuffix(value, "}"), uuidDigits
	if len(inner) >= uuidBytes && inner[len(inner)-13] == '-' {
		size = uuidBytes
	}
	from := len(inner) - size
	if from < 0 || from > 0 && value[from-1] != ':' && value[from-1] != '{' {
		return "", "", false
	}
	if size == uuidDigits && (inner[from+12] < '1' || inner[from+12] > '8' ||
		strings.IndexByte("89abAB", inner[from+16]) < 0) {
		return "", "", false
	}
	for i, c := range []byte(inner[from:]) {
		switch {
		case size == uuidBytes && (i == 8 || i == 13 || i == 18 || i == 23):
			if c != '-' {
				return "", "", false
			}
		case isHexLetter(c):
			hasCapitals = hasCapitals || c <= 'F'
		case c < '0' || c > '9':
			return "", "", false
		}
	}
	return value[:from], value[from:], hasCapitals
}

func isHexLetter(c byte) bool { return c|' ' >= 'a' && c|' ' <= 'f' }

// capitaliseUUID returns the spelling under which release 0.4.0 stored a UUID in capitals, or "" for any other value.
func capitaliseUUID(typ, typed string) string {
	if prefix, uuid, _ := splitUUID(typed); uuid != "" && typ != "email" && typ != "phone" {
		return normaliseIdentifier(typ, prefix+strings.ToUpper(uuid), "")
	}
	return ""
}

// appendRevised appends the pseudonym of a revised value, unless it is blocked, and notes the former pseudonym.
func (r *reader) appendRevised(typ, typed, revised string) bool {
	p, from := r.privacy, len(r.buffer)
	former := normaliseIdentifier(typ, respellContact(typ, typed, p.region), p.region)
	if p.isBlocked(strings.TrimSpace(typed)) || typ == "phone" && p.isBlocked(former) {
		return false
	}
	r.buffer = p.appendHash(r.buffer, typ, revised)
	if former != revised && r.isUpgraded() {
		r.respelled = append(r.respelled, respelling{
			typ: strings.Clone(typ), former: string(p.appendHash(nil, typ, former)), current: string(r.buffer[from:]),
			isRelay: losesExtension(former, revised),
		})
	}
	return true
}

// guessCapitals notes the pseudonym that a UUID in lower case had if it was once sent in capitals. Cookies and
// sessions are left out: one tracker writes them, and a link for each would double nearly every click.
func (r *reader) guessCapitals(typ, typed string, current []byte) {
	if typ == "cookie" || typ == typeSession {
		return
	}
	if _, uuid, _ := splitUUID(typed); uuid == "" || typ == "email" || typ == "phone" || !r.isUpgraded() {
		return
	}
	former := string(r.privacy.appendHash(nil, typ, capitaliseUUID(typ, typed)))
	if former != string(current) {
		r.respelled = append(r.respelled,
			respelling{typ: strings.Clone(typ), former: former, current: string(current), isGuess: true})
	}
}

// appendToken appends the pseudonym of a field that holds one identifier, unless the value is blocked.
func (r *reader) appendToken(typ, typed string) (ok bool) {
	revised, isDropped := reviseIdentifier(typ, typed, ""), isStandIn(typ, typed)
	if (revised != "" || isDropped) && isCustomerType(typ) && r.revisesIdentifiers() {
		return !isDropped && r.appendRevised(typ, typed, revised)
	}
	from := len(r.buffer)
	r.buffer, ok = r.privacy.appendPseudonym(r.buffer, typ, typed)
	if ok && len(typed) >= uuidDigits && isCustomerType(typ) {
		r.guessCapitals(typ, typed, r.buffer[from:])
	}
	return ok
}

// isCustomerType is false for the pseudonym fields of users' events, which may key rows that no link reaches.
func isCustomerType(typ string) bool {
	return typ == typeSession || slices.Contains(event.IdentifierTypes, typ)
}
